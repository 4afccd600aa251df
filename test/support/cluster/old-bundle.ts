import { mkdtempSync } from "node:fs";
import { dirname, join } from "node:path";
import { type LabFacts, labInstall } from "../../../lab/machines/facts";
import { output } from "../process";

/** The flannel image in the bundles of version 0.2. */
export const oldFlannel = "ghcr.io/flannel-io/flannel:v0.26.7";
/** The etcd image in the bundles of versions 0.2 to 0.4 for Kubernetes 1.37. */
export const oldEtcd = "registry.k8s.io/etcd:3.7.0-0";

/** Copies the lab's offline bundle, and gives one image in the copy the tag of `image`. The caller deletes `path`. */
export async function oldBundle(facts: LabFacts, image: string) {
  const path = mkdtempSync(join(dirname(facts.bundle.path), "old-"));
  const archive = `images/${image === oldFlannel ? "flannel" : "kubernetes"}.tar`;
  const script = `chmod 755 .; cp -al "$0"/{bin,cni,images} .
    mkdir unpacked; tar -C unpacked -xf ${archive}; rm ${archive}
    sed -i -E 's#${image.split(":")[0]}:v?[0-9.-]+#${image}#g' unpacked/*.json
    tar -C unpacked -cf ${archive} $(ls unpacked); rm -r unpacked
    find bin cni images -type f | sort | xargs sha256sum >SHA256SUMS; sha256sum SHA256SUMS`;
  const [sha256] = (await output(["bash", "-euc", script, facts.bundle.path], { cwd: path, deadline: 300 })).split(" ");
  return { path, install: labInstall({ ...facts, bundle: { path, sha256 } }) };
}
