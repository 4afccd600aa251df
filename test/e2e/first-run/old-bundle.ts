import { mkdtempSync } from "node:fs";
import { dirname, join } from "node:path";
import { type LabFacts, labInstall } from "../../../lab/machines/facts";
import { output } from "../../support/process";

/** The flannel image in the bundles of version 0.2. */
export const oldFlannel = "ghcr.io/flannel-io/flannel:v0.26.7";

/** Copies the lab's offline bundle, and gives the flannel image in the copy an old tag. The caller deletes `path`. */
export async function oldBundle(facts: LabFacts) {
  const path = mkdtempSync(join(dirname(facts.bundle.path), "old-flannel-"));
  const script = `chmod 755 .; cp -al "$0"/{bin,cni,images} .
    mkdir unpacked; tar -C unpacked -xf images/flannel.tar; rm images/flannel.tar
    sed -i -E 's#ghcr.io/flannel-io/flannel:v[0-9.]+#${oldFlannel}#g' unpacked/*.json
    tar -C unpacked -cf images/flannel.tar $(ls unpacked); rm -r unpacked
    find bin cni images -type f | sort | xargs sha256sum >SHA256SUMS; sha256sum SHA256SUMS`;
  const [sha256] = (await output(["bash", "-euc", script, facts.bundle.path], { cwd: path, deadline: 300 })).split(" ");
  return { path, install: labInstall({ ...facts, bundle: { path, sha256 } }) };
}
