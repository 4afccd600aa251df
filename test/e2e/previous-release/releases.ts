import { mkdtempSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { oldEtcd } from "../../support/cluster/old-bundle";
import { modules, root } from "../../support/place";
import { output } from "../../support/process";

/** A release, with the images that it chooses for the lab's Kubernetes version. Tests need the repository's history. */
export interface EarlierRelease {
  commit: string;
  etcd: string;
  flannel: string;
}

const flannel = "ghcr.io/flannel-io/flannel:v0.28.11";

/** Release 0.5. */
export const previous: EarlierRelease = { commit: "821e1107", etcd: "registry.k8s.io/etcd:3.7.3-0", flannel };

/** Release 0.3. */
export const older: EarlierRelease = { commit: "f5f5f922", etcd: oldEtcd, flannel };

/** Builds a release with the current dependencies, and returns its temporary folder. */
export async function buildRelease({ commit }: EarlierRelease): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "release-"));
  await output(["bash", "-o", "pipefail", "-c", 'git archive "$0" | tar -x -C "$1"', commit, folder], { cwd: root });
  symlinkSync(modules, join(folder, "node_modules"));
  await output([process.execPath, "tools/build/compile.js"], { cwd: folder, deadline: 600 });
  return folder;
}
