import { createHash } from "node:crypto";
import { chmodSync, copyFileSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fingerprint } from "../../components/util/fingerprint";
import { say } from "../lib/output";
import type { Contents } from "./contents";
import { downloadRelease, extractMember, hashFile } from "./download";
import { fileInImage, imageArchive } from "./images";

const folders = ["bin", "cni", "images"];

/** Creates the bundle `directory` completely or not at all. Returns the checksum of its SHA256SUMS file. */
export async function buildBundle(contents: Contents, arch: string, directory: string, cache: string): Promise<string> {
  const work = join(dirname(directory), `.${basename(directory)}.partial`);
  rmSync(work, { recursive: true, force: true });
  try {
    for (const folder of folders) mkdirSync(join(work, folder), { recursive: true });
    await collect(contents, arch, work, cache);
    let sums = "";
    for (const folder of folders)
      for (const name of readdirSync(join(work, folder)).sort()) {
        chmodSync(join(work, folder, name), folder === "images" ? 0o644 : 0o755);
        sums += `${await hashFile(join(work, folder, name))}  ${folder}/${name}\n`;
      }
    writeFileSync(join(work, "SHA256SUMS"), sums);
    renameSync(work, directory);
    return createHash("sha256").update(sums).digest("hex");
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

async function collect(
  { releases, images, extracts }: Contents,
  arch: string,
  work: string,
  cache: string,
): Promise<void> {
  let count = 0;
  const begin = (name: string): void =>
    say(`[${++count}/${releases.length + images.length + extracts.length}] ${name}`);
  for (const release of releases) {
    const { name, folder, members } = release;
    begin(name);
    const file = await downloadRelease(release, cache);
    if (members.length === 0) copyFileSync(file, join(work, folder, name));
    for (const member of members)
      writeFileSync(join(work, folder, basename(member)), await extractMember(release, file, member));
  }
  for (const extract of extracts) {
    begin(extract.image);
    writeFileSync(join(work, extract.folder, basename(extract.path)), await fileInImage(extract, arch, cache));
  }
  for (const image of images) {
    begin(image);
    const name = `${basename(image).replace(/[:@].*/, "")}-${fingerprint(image)}.tar`;
    copyFileSync(await imageArchive(image, arch, cache), join(work, "images", name));
  }
}
