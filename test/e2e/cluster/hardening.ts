import type { Any, Lab } from "../../support/cluster/lab";
import { type Ended, run } from "../../support/process";

/** Request options for an anonymous client. */
export const nobody = { cert: undefined, key: undefined };

const auditLog = "/var/log/kubernetes/audit/audit.log";

/** Returns the audit events of all API servers that contain all of `words`. */
export async function auditLines(lab: Lab, ...words: string[]): Promise<Any[]> {
  const search = [`cat ${auditLog}`, ...words.map((word) => `{ grep -F '${word}' || true; }`)].join(" | ");
  const found = await Promise.all(lab.controlPlanes.map((machine) => lab.on(machine, search)));
  return found
    .flatMap((text) => text.split("\n"))
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}

/** Returns the command line of the machine's running API server, one argument per line. */
export function flagsOf(lab: Lab, machine: string): Promise<string> {
  return lab.on(machine, "tr '\\0' '\\n' <\"/proc/$(pidof kube-apiserver)/cmdline\"");
}

/** Tries to create a privileged pod in the namespace, as a server-side dry run. */
export function privilegedPod(lab: Lab, namespace: string): Promise<Ended> {
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "privileged", namespace },
    spec: { containers: [{ name: "main", image: "main", securityContext: { privileged: true } }] },
  };
  return run(lab.kubectlCommand(["create", "--dry-run=server", "-f", "-"]), { input: JSON.stringify(pod) });
}
