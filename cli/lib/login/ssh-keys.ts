// Lists the SSH keys that `kubeadm-ha init` can try.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { agentFailure, agentFix } from "../../../components/machine-spec/ssh-agent";
import type { SshLogin } from "../../../components/remote/ssh-files";
import { requireText } from "../../../components/util/files";
import { sshKeyProblems } from "../../../components/util/private-key";
import { askSecret, isTerminal } from "../prompt";
import { type Destination, defaultKeyFiles, homeDirectory } from "../ssh/config";
import type { LoginFlags } from "./flags";

/** Without `privateKey`, the SSH agent is used. */
export type SshKey = Pick<SshLogin, "privateKey" | "privateKeyPassphrase">;

export interface Candidate {
  /** The path of the key file, or "the SSH agent". */
  name: string;
  /** Whether `load` prompts for a passphrase. */
  prompts?: boolean;
  load(): Promise<SshKey>;
}

export interface Candidates {
  usable: Candidate[];
  /** The reasons why other keys are not tried. */
  skipped: string[];
}

export const agentCandidate: Candidate = { name: "the SSH agent", load: async () => ({}) };

/** Returns the key that --identity names. Throws if the key cannot be used. */
export function identityCandidate(identity: string, passphraseFile?: string): Candidate {
  return fileCandidate("--identity", identity, readPassphrase(passphraseFile));
}

/** Returns the agent, whose keys no stack stores, then the key files that need no prompt, and then the other files. */
export function findCandidates(destinations: Destination[], flags: Pick<LoginFlags, "passphrase-file">): Candidates {
  const passphrase = readPassphrase(flags["passphrase-file"]);
  const paths = new Set([
    ...destinations.flatMap(({ identityFiles = [] }) => identityFiles),
    ...defaultKeyFiles.map((name) => join(homeDirectory(), ".ssh", name)),
  ]);
  const skipped: string[] = [];
  const files = [...paths].filter(existsSync).flatMap((path) => {
    try {
      return [fileCandidate("key file", path, passphrase)];
    } catch (error) {
      skipped.push((error as Error).message);
      return [];
    }
  });
  const failure = agentFailure();
  if (failure !== undefined) skipped.push(failure);
  const { identityAgent = "none" } = destinations[0];
  if (!["none", "SSH_AUTH_SOCK", process.env.SSH_AUTH_SOCK].includes(identityAgent))
    skipped.push(`Pulumi does not read IdentityAgent; to use that agent, set SSH_AUTH_SOCK to ${identityAgent}`);
  const agent = failure === undefined ? [agentCandidate] : [];
  return {
    usable: [...agent, ...files.filter(({ prompts }) => !prompts), ...files.filter(({ prompts }) => prompts)],
    skipped,
  };
}

function readPassphrase(file?: string): string | undefined {
  return file && requireText("--passphrase-file", file).replace(/\r?\n$/, "");
}

function fileCandidate(source: string, name: string, passphrase?: string): Candidate {
  const privateKey = requireText(source, name);
  const path = `${source} ${name}`;
  if (isTokenKey(privateKey))
    throw new Error(`${path}: belongs to a hardware token; ${agentFix}, and do not pass --identity`);
  const isEncrypted = sshKeyProblems(privateKey, true, path, "").length === 0;
  if (isEncrypted && passphrase === undefined && isTerminal()) {
    const load = async (): Promise<SshKey> => ({
      privateKey,
      privateKeyPassphrase: await askSecret(`Passphrase for ${name}: `),
    });
    return { name, prompts: true, load };
  }
  const privateKeyPassphrase = isEncrypted ? passphrase : undefined;
  const [problem] = sshKeyProblems(privateKey, privateKeyPassphrase !== undefined, path, "--passphrase-file");
  if (problem !== undefined) throw new Error(`${problem.path}: ${problem.message}`);
  return { name, load: async () => ({ privateKey, privateKeyPassphrase }) };
}

/** ssh can log in with the key file of a FIDO token, but Pulumi's command provider cannot. */
function isTokenKey(privateKey: string): boolean {
  return /sk-[\w-]+@openssh\.com/.test(
    Buffer.from(privateKey.replace(/-----.*-----/g, ""), "base64").toString("latin1"),
  );
}
