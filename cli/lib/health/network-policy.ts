// Finds the nodes on which kube-router does not run, and the NetworkPolicies that nothing enforces.

import { docs } from "../../../components/util/manual";
import type { Json } from "../json";
import type { GetAll } from "./extensions";
import type { ApiFacts, PolicyFacts } from "./facts";
import type { Found, Note } from "./finding";
import { isUnready, podsPath, policyEngine } from "./system-pods";

/** Omits the temporary policies of kubeadm-ha itself. */
const usersPolicies = encodeURIComponent("app notin (kubeadm-ha-network-check,kubeadm-ha-drill)");

/** Lists kube-router's pods only if some are missing, because a large cluster has many. */
export async function inspectPolicies(
  getAll: GetAll,
  { flannel, nodes = [] }: Pick<ApiFacts, "flannel" | "nodes">,
): Promise<PolicyFacts> {
  const list = async (path: string): Promise<Json[] | undefined> => (await getAll([path]).catch(() => []))[0]?.items;
  if (flannel === undefined) return {};
  if (!flannel.networkPolicy) {
    const [policy] =
      (await list(`/apis/networking.k8s.io/v1/networkpolicies?limit=1&labelSelector=${usersPolicies}`)) ?? [];
    return { unenforced: policy && `${policy.metadata.namespace}/${policy.metadata.name}` };
  }
  if (flannel.readyEngines >= nodes.length) return {};
  const pods = await list(podsPath(policyEngine.namespace, policyEngine.selector));
  if (pods === undefined) return {};
  const working = new Set(pods.filter((pod) => !isUnready(pod)).map(({ spec }) => spec.nodeName));
  return { withoutEngine: nodes.map(({ name }) => name).filter((name) => !working.has(name)) };
}

export function policyFindings({ policies }: ApiFacts, node: string): Found[] {
  if (!policies?.withoutEngine?.includes(node)) return [];
  return [
    [
      "policy-engine-down",
      "kube-router is not running, so NetworkPolicy does not apply to new pods, and a reboot leaves the node without " +
        "a pod network",
      "check 'kubectl -n kube-flannel describe pods -l k8s-app=kube-router'; if the DaemonSet was changed or deleted, " +
        "run 'kubeadm-ha repair --rerun network --yes'",
    ],
  ];
}

export function policyNotes({ policies }: ApiFacts): Note[] {
  if (policies?.unenforced === undefined) return [];
  return [
    {
      on: "API",
      kind: "policy-not-enforced",
      found: `the cluster has NetworkPolicies, such as ${policies.unenforced}, but flannel does not enforce them`,
      fix: `set networkPolicy: true, unless you run your own policy engine; see ${docs}/network-policy.md`,
    },
  ];
}
