import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { releaseOf } from "../../../components/kubeadm/versions/supported";
import { proxyFiles } from "../../../components/util/proxy";
import type { Lab } from "../../support/cluster/lab";
import { kubernetes } from "../../support/place";
import { output } from "../../support/process";
import { stepText } from "../../support/shell/step";
import type { Mirror } from "./mirror";

/** Tests installing external etcd from a release archive. `root` is the directory that the mirror serves. */
export function installsEtcd(lab: Lab, machine: string, root: string, mirror: () => { mirror: Mirror; proxy: string }) {
  const address = "http://packages.test/etcd.tar.gz";
  let sha256: string;

  beforeAll(async () => {
    const release = "etcd-v3.6.8-linux-amd64";
    mkdirSync(join(root, release));
    for (const program of ["etcd", "etcdctl"])
      copyFileSync(join(lab.facts.bundle.path, "bin", program), join(root, release, program));
    await output(["tar", "-C", root, "-czf", join(root, "etcd.tar.gz"), release]);
    sha256 = createHash("sha256")
      .update(readFileSync(join(root, "etcd.tar.gz")))
      .digest("hex");
  });

  const runInstall = (sum: string) => {
    const settings = proxyFiles({ http: mirror().proxy });
    const input = stepText("host/install-etcd.sh", settings);
    return lab.on(machine, `bash -s -- archive ${address} ${sum} 2>&1 || true`, { input, deadline: 120 });
  };

  test("rejects an archive with a different checksum before installing anything", async () => {
    const printed = await runInstall("0".repeat(64));
    expect(printed).toContain(`error: the archive at ${address} has SHA-256 ${sha256}; nothing was installed`);
    expect(await lab.on(machine, "command -v etcd || true")).toBe("");
  });

  test("installs etcd and etcdctl, and a second run downloads nothing", async () => {
    expect(await runInstall(sha256)).toMatch(/etcd 3\.\d+\.\d+ is installed on .*\n$/);
    const installed = await lab.on(machine, "stat -c '%n %a %U' $(command -v etcd etcdctl); etcd --version");
    expect(installed.split("\n").slice(0, 3)).toEqual([
      "/usr/local/bin/etcd 755 root",
      "/usr/local/bin/etcdctl 755 root",
      `etcd Version: ${releaseOf(kubernetes)?.etcd.replace(/-.*/, "")}`,
    ]);
    const before = mirror().mirror.requests.length;
    expect(await runInstall(sha256)).toContain(`etcd from ${address} is already installed`);
    expect(mirror().mirror.requests.length).toBe(before);
  });
}
