// Issues, lists and revokes kubeconfigs over SSH, which also works behind a bastion and after the stack's own expired.
import { parseCluster } from "../../components/kubeadm/kubeconfig";
import type { Identity } from "../../components/pki/sign";
import type { ListedCluster } from "../../components/remote/inventory";
import { factLines } from "../lib/facts/collect";
import { type Credential, parseCredential } from "../lib/kubeconfig/credential";
import { printable } from "../lib/output";
import { failures, runStep } from "../lib/ssh/run-step";

/** The exit statuses for a node that cannot reach the API, and for a failed SSH connection. */
const unavailable = [75, 255];

export async function issue(
  cluster: ListedCluster,
  { binding, role = "", namespace = "" }: Credential,
  lifetime: number,
): Promise<Identity> {
  const printed = await onAnyNode(cluster, "issue", binding, `${lifetime}`, role, namespace);
  const [certificate, privateKey] = printed.match(/-----BEGIN .*?-----END [A-Z ]+-----\n/gs) ?? [];
  if (!certificate || !privateKey)
    throw new Error("the control-plane node returned no certificate; run the command again");
  return { certificate, privateKey };
}

export async function list(cluster: ListedCluster): Promise<Credential[]> {
  const found = factLines(await onAnyNode(cluster, "list"))("binding").flatMap((words) => {
    const [binding, role, namespace] = words.map(decodeURIComponent);
    return parseCredential(binding).map((each) => ({ ...each, role, namespace: namespace || undefined }));
  });
  return printable(found.sort((a, b) => a.user.localeCompare(b.user)));
}

export async function revoke(cluster: ListedCluster, { binding, namespace = "" }: Credential): Promise<void> {
  await onAnyNode(cluster, "revoke", binding, namespace);
}

async function onAnyNode({ machines, kubeconfig }: ListedCluster, ...args: string[]): Promise<string> {
  const files = { "pki/ca.crt": parseCluster(kubeconfig).caCertificate };
  const errors: string[] = [];
  for (const node of machines.filter(({ role }) => role === "control-plane")) {
    const [answer] = await runStep([node], { kind: "manageAccess", args, input: () => files, deadline: 180 });
    if (answer.status === 0) return answer.stdout;
    const [error] = failures([node], [answer]);
    if (!unavailable.includes(answer.status)) throw new Error(error);
    errors.push(error);
  }
  throw new Error(`no control-plane node can use the API; check 'kubeadm-ha status':\n${errors.join("\n")}`);
}
