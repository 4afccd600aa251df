import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type LabFacts, labInstall } from "../../../lab/machines/facts";
import { output } from "../process";

/** The flannel image in the bundles of version 0.2. */
export const oldFlannel = "ghcr.io/flannel-io/flannel:v0.26.7";
/** The etcd image in the bundles of versions 0.2 to 0.4 for Kubernetes 1.37. */
export const oldEtcd = "registry.k8s.io/etcd:3.7.0-0";

export type Bundle = Awaited<ReturnType<typeof editBundle>>;

/** Copies the lab's offline bundle, and gives one image in the copy the tag of `image`. The caller deletes `path`. */
export function oldBundle(facts: LabFacts, image: string): Promise<Bundle> {
  return editBundle(facts, [image], (entry) => [retag(entry, image)]);
}

/**
 * Like `oldBundle`, but the images also keep their current tags. A cluster then cannot fall back to the old tags only
 * because its nodes have no others.
 */
export function bundleWithOldTags(facts: LabFacts, images: string[]): Promise<Bundle> {
  return editBundle(facts, images, (entry, image) => [...new Set([entry, retag(entry, image)])]);
}

/** Replaces the tag wherever `text` names the repository of `image`. */
function retag(text: string, image: string): string {
  return text.replaceAll(new RegExp(`${image.split(":")[0]}:v?[0-9.-]+`, "g"), image);
}

/** `edit` returns the replacements for an entry in the index of the archive that has `image`. Entries are JSON text. */
async function editBundle(facts: LabFacts, images: string[], edit: (entry: string, image: string) => string[]) {
  const path = mkdtempSync(join(dirname(facts.bundle.path), "old-"));
  const bash = (script: string) => output(["bash", "-euc", script, facts.bundle.path], { cwd: path, deadline: 300 });
  await bash('chmod 755 .; cp -al "$0"/{bin,cni,images} .');
  for (const image of images) {
    const archive = `images/${image.includes("/flannel:") ? "flannel" : "kubernetes"}.tar`;
    await bash(`mkdir unpacked; tar -C unpacked -xf ${archive}; rm ${archive}`);
    // An OCI archive has the first file, and a Docker archive has the second.
    for (const file of ["index.json", "manifest.json"].map((name) => join(path, "unpacked", name)).filter(existsSync)) {
      const index = JSON.parse(readFileSync(file, "utf8"));
      const entries = (index.manifests ?? index)
        .flatMap((entry: object) => edit(JSON.stringify(entry), image))
        .map((entry: string) => JSON.parse(entry));
      writeFileSync(file, JSON.stringify(index.manifests ? { ...index, manifests: entries } : entries));
    }
    await bash(`tar -C unpacked -cf ${archive} $(ls unpacked); rm -r unpacked`);
  }
  const sums = await bash("find bin cni images -type f | sort | xargs sha256sum >SHA256SUMS; sha256sum SHA256SUMS");
  return { path, install: labInstall({ ...facts, bundle: { path, sha256: sums.split(" ")[0] } }) };
}
