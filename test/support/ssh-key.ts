import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Creates a key pair in OpenSSH format, without a comment. Uses ssh-keygen because about 1 in 270 keys that ssh2
 * generates is malformed.
 */
export function newSshKey(passphrase = "", type = "ed25519"): { private: string; public: string } {
  const directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-key-"));
  try {
    const file = join(directory, "key");
    execFileSync("ssh-keygen", ["-q", "-t", type, "-N", passphrase, "-C", "", "-f", file]);
    return { private: readFileSync(file, "utf8"), public: readFileSync(`${file}.pub`, "utf8").trim() };
  } finally {
    rmSync(directory, { recursive: true });
  }
}
