import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { output } from "../process";

type Content = Buffer | string;

export const sha256 = (content: Content): string => createHash("sha256").update(content).digest("hex");

/** Returns a tar archive of executable files. Like a release, it records the user of a build machine as their owner. */
export async function tar(members: Record<string, Content>, compress = "gzip -1"): Promise<Buffer> {
  const folder = mkdtempSync(join(tmpdir(), "archive-"));
  try {
    for (const [path, content] of Object.entries(members)) {
      mkdirSync(dirname(join(folder, "members", path)), { recursive: true });
      writeFileSync(join(folder, "members", path), content, { mode: 0o755 });
    }
    const file = join(folder, "archive");
    const options = ["-C", join(folder, "members"), "-I", compress, "--owner=builder:4321"];
    await output(["tar", ...options, "-cf", file, ...Object.keys(members)]);
    return readFileSync(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns the line that `sha256sum NAME` prints, or `shasum NAME` if the algorithm is sha1. */
export function sumLine(name: string, content: Content, algorithm = "sha256"): string {
  return `${createHash(algorithm).update(content).digest("hex")}  ${name}\n`;
}

/** Returns `text` in the frame that `gpg --clearsign` adds. No download verifies the signature. */
export function clearsigned(text: string): string {
  const signature = "-----BEGIN PGP SIGNATURE-----\n\nc3RhbmQtaW4=\n=AAAA\n-----END PGP SIGNATURE-----\n";
  return `-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n${text}${signature}`;
}
