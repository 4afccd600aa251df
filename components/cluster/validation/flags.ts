import type { Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

const managed = "is set by kubeadm, and the cluster depends on its value; remove it";
const kubeconfigs = { kubeconfig: managed, "authentication-kubeconfig": managed, "authorization-kubeconfig": managed };
/** Flags that must stay `true`. Each text is part of an error message, and describes the effect of `false`. */
const needed: Record<string, Record<string, string>> = {
  apiServer: { "allow-privileged": "make the API server reject the kube-proxy and CNI pods" },
  controllerManager: {
    "leader-elect": "make the instances on all control-plane nodes active at the same time",
    "use-service-account-credentials": "leave the controllers without the permissions that they need",
  },
  scheduler: { "leader-elect": "make the instances on all control-plane nodes active at the same time" },
};
const port = "cannot be changed, because kubeadm and the rollout use this port for health checks; remove it";

/**
 * Flags that users may not set, each with its error message. Either a different option controls the flag, or kubeadm
 * sets it for each machine. With a different value, the component would not start or could not work with the cluster.
 */
const owned = {
  apiServer: {
    "advertise-address": "is set automatically to each node's address; remove it",
    "client-ca-file": managed,
    "etcd-cafile": managed,
    "etcd-certfile": managed,
    "etcd-keyfile": managed,
    "etcd-servers": managed,
    "kubelet-client-certificate": managed,
    "kubelet-client-key": managed,
    "proxy-client-cert-file": managed,
    "proxy-client-key-file": managed,
    "requestheader-client-ca-file": managed,
    "secure-port": "cannot be changed, because the load balancers forward to this port; remove it",
    "service-account-key-file": managed,
    "service-account-signing-key-file": managed,
    "service-cluster-ip-range": "cannot be set as a flag; use serviceCidr instead",
    "tls-cert-file": managed,
    "tls-private-key-file": managed,
  },
  controllerManager: {
    ...kubeconfigs,
    "client-ca-file": managed,
    "cluster-cidr": "cannot be set as a flag; use podCidr instead",
    "cluster-signing-cert-file": managed,
    "cluster-signing-key-file": managed,
    "requestheader-client-ca-file": managed,
    "root-ca-file": managed,
    "secure-port": port,
    "service-account-private-key-file": managed,
    "service-cluster-ip-range": "cannot be set as a flag; use serviceCidr instead",
  },
  scheduler: { ...kubeconfigs, "secure-port": port },
  etcd: {},
};

/** The allowed values of `bind-address`. All nodes share the flag, so it cannot be the address of one node. */
const listening: Record<string, string[]> = {
  apiServer: ["0.0.0.0", "::"],
  // The rollout's health checks connect to 127.0.0.1.
  controllerManager: ["127.0.0.1", "0.0.0.0", "::"],
  scheduler: ["127.0.0.1", "0.0.0.0", "::"],
};

interface FlagPlan {
  options: Pick<ClusterPlan["options"], "apiServer" | "controllerManager" | "scheduler" | "etcd">;
}

/**
 * Validates the `extraArgs` of the control-plane components and etcd. Flags that conflict with a `security` or `etcd`
 * option are reported by `securityProblems` and `etcdProblems` instead.
 */
export function flagProblems({ options }: FlagPlan, paths: Paths): Problem[] {
  return (["apiServer", "controllerManager", "scheduler", "etcd"] as const).flatMap((component) => {
    const reserved: Record<string, string> = owned[component];
    return Object.entries(options[component]?.extraArgs ?? {}).flatMap(([flag, value]) =>
      [
        /^[a-z][a-z0-9-]*$/.test(flag) || `"${flag}" is not a flag name; write it without the leading dashes`,
        flag !== "feature-gates" || "cannot be set for one component; use featureGates, which applies to all of them",
        !/^leader-elect-(lease-duration|renew-deadline|retry-period)$/.test(flag) ||
          "cannot be set as a flag; use leaderElection instead",
        needed[component]?.[flag] === undefined ||
          value === "true" ||
          `"${value}" would ${needed[component][flag]}; remove this flag`,
        flag !== "authorization-mode" ||
          ["Node", "RBAC"].every((mode) => value.split(",").includes(mode)) ||
          `"${value}" must include both Node and RBAC; otherwise kubelets or users lose their permissions`,
        flag !== "bind-address" ||
          (listening[component]?.includes(value) ?? true) ||
          `"${value}" would make the component unreachable on some nodes; allowed: ${listening[component]?.join(", ")}`,
        reserved[flag] === undefined || reserved[flag],
        !/\p{Cc}/u.test(value) || "contains a line break or another control character; expected: one line of text",
      ].flatMap((message) =>
        typeof message === "string" ? [{ path: `${paths.options}${component}.extraArgs.${flag}`, message }] : [],
      ),
    );
  });
}
