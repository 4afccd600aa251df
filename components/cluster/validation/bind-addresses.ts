// All machines share these settings, so a process cannot listen on the address of one machine.

import ipaddr from "ipaddr.js";
import { isIp, socketHost } from "../../util/addresses";
import type { Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

type Options = Pick<ClusterPlan["options"], "etcd" | "kubelet" | "kubeProxy">;

/** Returns a problem if only one machine can have the address `host`. The message starts with `subject`. */
function sharedProblems(path: string, subject: string, host: unknown, example: string): Problem[] {
  if (typeof host !== "string" || !isIp(host)) return [];
  if (["unspecified", "loopback", "linkLocal"].includes(ipaddr.process(host).range())) return [];
  const message = `${subject} has the address of one machine, but all machines get this setting; use ${example}`;
  return [{ path, message }];
}

/** Reports the addresses with which etcd exits on all other machines. flags.ts covers `bind-address`. */
export function etcdBindProblems({ etcd }: Pick<Options, "etcd">, prefix: string): Problem[] {
  const urls = etcd?.extraArgs?.["listen-metrics-urls"] ?? "";
  return urls
    .split(",")
    .filter((url) => URL.canParse(url))
    .flatMap((url) => {
      const { protocol, hostname, port } = new URL(url);
      const example = `${protocol}//0.0.0.0:${port || 2381}`;
      return sharedProblems(
        `${prefix}etcd.extraArgs.listen-metrics-urls`,
        `"${url}"`,
        hostname.replace(/^\[|\]$/g, ""),
        example,
      );
    });
}

export function kubeletBindProblems({ options: { kubelet } }: ClusterPlan, paths: Paths): Problem[] {
  return sharedProblems(`${paths.options}kubelet.address`, `"${kubelet?.address}"`, kubelet?.address, "0.0.0.0");
}

/** These are only warnings, because kube-proxy continues to forward traffic. */
export function kubeProxyBindWarnings({ kubeProxy = {} }: Pick<Options, "kubeProxy">, paths: Paths): Problem[] {
  return ["bindAddress", "healthzBindAddress", "metricsBindAddress"].flatMap((key) => {
    const value = `${kubeProxy[key]}`;
    return sharedProblems(`${paths.options}kubeProxy.${key}`, "the value", socketHost(value) ?? value, "0.0.0.0");
  });
}
