import { stringify } from "yaml";
import { seconds } from "../util/duration";
import { unixLines } from "../util/text";
import { isTree, parseYaml } from "../util/yaml";
import { PatchType } from "./options";
import type { ResolvedInputs, ResolvedPatch } from "./resolved-options";

export const patchesDirectory = "/etc/kubernetes/patches";

export const defaultPatchType = PatchType.Strategic;

/** The kubeadm patches for a control-plane node: the built-in patches, followed by the user's patches. */
export function controlPlanePatches({ patches = [], apiServer }: ResolvedInputs, stacked: boolean): ResolvedPatch[] {
  const pods = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", ...(stacked ? ["etcd"] : [])];
  return [...pods.map(fastStartupProbe), ...longerGracePeriod(apiServer?.extraArgs?.[shutdownDelayFlag]), ...patches];
}

export const shutdownDelayFlag = "shutdown-delay-duration";

/** By default, the kubelet kills a pod after 30 s. An API server needs its delay, and then time for its requests. */
function longerGracePeriod(flag?: string): ResolvedPatch[] {
  const delay = Math.ceil(seconds(flag));
  const patch = stringify({ spec: { terminationGracePeriodSeconds: delay + 20 } });
  return delay > 25 ? [{ target: "kube-apiserver", patch }] : [];
}

/**
 * Returns a patch that runs a static pod's startup probe every 2 s. kubeadm's probe first runs after 10 s and then
 * every 10 s, so a pod is reported as ready up to 20 s late. The patched probe still allows 10 minutes for the start,
 * the same as `timeouts.controlPlaneComponentHealthCheck`.
 */
function fastStartupProbe(name: string): ResolvedPatch {
  const startupProbe = { initialDelaySeconds: 1, periodSeconds: 2, failureThreshold: 300 };
  return { target: name, patch: stringify({ spec: { containers: [{ name, startupProbe }] } }) };
}

/** The files for kubeadm's patches directory, keyed by file name. */
export function patchFiles(list: ResolvedPatch[]): Record<string, string> {
  // kubeadm reads the target and the patch type from the file name, and applies the files in alphabetical order.
  return Object.fromEntries(
    list.map(({ target, type, patch }, index) => [
      `${target}${String(index).padStart(2, "0")}+${type ?? defaultPatchType}.yaml`,
      unixLines(patch),
    ]),
  );
}

/** Whether one of the patches sets or removes a top-level field of the KubeletConfiguration. */
export function patchesKubelet(patches: ResolvedPatch[], field: string): boolean {
  const touches = (operation: unknown): boolean =>
    isTree(operation) &&
    operation.op !== "test" &&
    [operation.path, operation.op === "move" && operation.from].some(
      (path) => path === "" || `${path}/`.startsWith(`/${field}/`),
    );
  return patches.some(({ target, patch }) => {
    const parsed = target === "kubeletconfiguration" ? parseYaml(patch) : { documents: [] };
    const documents = "documents" in parsed ? parsed.documents : [];
    return documents.some((each) => (Array.isArray(each) ? each.some(touches) : isTree(each) && field in each));
  });
}
