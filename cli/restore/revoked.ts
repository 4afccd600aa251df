import { factLines } from "../lib/facts/collect";
import { hasExpired, parseCredential } from "../lib/kubeconfig/credential";

/** Warns of each kubeconfig that regains its role. `answers` has each member's output of the phase "list-revoked". */
export function revokedWarnings(answers: string[]): string[] {
  const known = answers.filter((answer) => factLines(answer)("unknown").length === 0);
  const bindings = factLines((known.length > 0 ? known : answers).join("\n"))("binding").flat();
  const state = known.length > 0 ? "is revoked or missing in the cluster" : "may have been revoked since";
  return [...new Set(bindings)]
    .flatMap(parseCredential)
    .filter((credential) => !hasExpired(credential))
    .map(
      ({ name, user }) =>
        `warning: the backup brings back a kubeconfig of ${name} that ${state}; ` +
        `to revoke it after the restore, run 'kubeadm-ha kubeconfig revoke ${user}'`,
    );
}
