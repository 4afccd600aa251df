// Explains failed SSH logins. Each explanation is one line, because reports show only the last line of an error.

import type { SshLogin } from "../../../components/remote/ssh-files";

const bastionPrefix = "cannot log in to the bastion ";

/** ssh prints these lines after the actual error, when its connection to the bastion has ended. */
const closedTunnel = /^((kex|ssh)_exchange_identification: |banner exchange: |Connection closed by UNKNOWN).*/gm;

/** Rewrites the errors of ssh whose last line hides the cause. `proxy` is the bastion, if there is one. */
export function explainSshError(stderr: string, proxy?: SshLogin): string {
  const cause = stderr.replace(closedTunnel, "").trim();
  const explained = /Too many authentication failures/.test(cause)
    ? "Permission denied (too many keys were offered; remove unused keys from the SSH agent with 'ssh-add -d')"
    : undefined;
  // If forwarding failed, the login to the bastion succeeded and the machine is unreachable.
  if (proxy === undefined || cause === "" || cause === stderr.trim() || /(open|forwarding) failed/.test(cause))
    return explained ?? stderr;
  const reason = explained ?? lastLine(cause).replace(/^(ssh|\S+@\S+): /, "");
  return `${bastionPrefix}${proxy.user}@${proxy.host} port ${proxy.port}: ${reason}`;
}

/** Whether a result of `explainSshError` concerns the bastion instead of the machine. */
export function isBastionError(stderr: string): boolean {
  return stderr.startsWith(bastionPrefix);
}

/** Whether a different key might succeed. */
export function isKeyError(stderr: string): boolean {
  return /Permission denied \(|passphrase does not decrypt/.test(stderr);
}

/**
 * Returns the server's message if it accepted the key but refused to run a script. cloud-init's message to root is
 * followed by a pause of ten seconds, so that message also counts after a timeout.
 */
export function serverRefusal(status: number, stdout: string, stderr: string): string | undefined {
  const line = lastLine(stdout);
  const refused = /^Please login as/.test(line) || (line !== "" && stderr === "" && ![124, 137, 255].includes(status));
  return refused ? `Permission denied; the server replied: ${line}` : undefined;
}

/**
 * Extracts the reason for a failed connection from the stderr of ssh. This is the last line, unless a bastion host
 * reported an error earlier. health/checks.ts chooses its advice from the returned text. A timeout through a bastion
 * host gets a different text, because the machine may never have accepted the connection.
 */
export function explainFailure(stderr: string, proxied: boolean): string {
  const [last = ""] = stderr.trim().split("\n").slice(-1);
  const [, bastionError] = / open failed: (?:connect failed: )?(.*)/.exec(stderr) ?? [];
  if (bastionError !== undefined) return `${bastionError.trim()} (reported by the bastion host)`;
  if (proxied && /banner|no answer within/i.test(last)) return "no response through the bastion host";
  return last.replace(/^ssh: /, "").trim() || "the connection closed without an error message";
}

function lastLine(text: string): string {
  return text.trim().replace(/^.*\n/s, "");
}
