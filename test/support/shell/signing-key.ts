import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../place";
import { output } from "../process";

/** A signing key that expired on 2024-01-02 and was extended afterwards, as the Kubernetes project's key was. */
export interface SigningKey {
  fingerprint: string;
  /** The public key before the extension, in ASCII armor. */
  expired: string;
  /** The public key after the extension. */
  valid: string;
  /** Runs gpg with the keyring that has the private key. */
  gpg(...args: string[]): Promise<string>;
}

/** Creates a key. Installs gpg if it is missing. */
export async function newSigningKey(): Promise<SigningKey> {
  await output(["bash", "-c", "source lab/lib.sh && apt_install gpg gpg-agent"], { cwd: root, deadline: 300 });
  const home = mkdtempSync(join(tmpdir(), "gnupg-"));
  const gpg = (...args: string[]) =>
    output(["gpg", "--homedir", home, "--batch", "--yes", "--pinentry-mode", "loopback", "--passphrase", "", ...args]);
  await gpg("--faked-system-time=20240101T120000!", "--quick-generate-key", "kubeadm-ha test", "ed25519", "sign", "1d");
  const [, fingerprint] = /^fpr:+([0-9A-F]{40}):/m.exec(await gpg("--list-keys", "--with-colons")) ?? [];
  const expired = await gpg("--armor", "--export");
  await gpg("--quick-set-expire", fingerprint, "1d");
  return { fingerprint, expired, valid: await gpg("--armor", "--export"), gpg };
}
