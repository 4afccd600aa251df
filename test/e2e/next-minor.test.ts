import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { flagCatalogOf } from "../../components/kubeadm/versions/flag-catalog";
import nextGates from "../../components/kubeadm/versions/next-gates.json";
import releases from "../../components/kubeadm/versions/releases.json";
import nextRelease from "../../lab/next-release.json";
import { Lab } from "../support/cluster/lab";
import { kubernetes, root } from "../support/place";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// Runs the minor version after the supported ones, with a copy of the built package whose version table can be edited.

const [[nextMinor, defaults]] = Object.entries(nextRelease);
const next = `${nextMinor}.0`;
const [newestMinor, newest] = Object.entries(releases).at(-1);
const copy = mkdtempSync(join(tmpdir(), "kubeadm-ha-next-minor-"));
const inCopy = ["--cwd", copy];

function writeTable(table: object): void {
  writeFileSync(join(copy, "dist/components/kubeadm/versions/releases.json"), JSON.stringify(table));
}

/** The process IDs of containerd, the kubelet, etcd and the API server on each node. */
function processes(lab: Lab): Promise<string[]> {
  const script = "for name in containerd kubelet etcd kube-apiserver; do pidof $name; done";
  return Promise.all(lab.controlPlanes.map((name) => lab.on(name, script)));
}

beforeAll(() => {
  for (const path of ["dist", "package.json"]) cpSync(join(root, path), join(copy, path), { recursive: true });
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"));
  mkdirSync(join(copy, "stacks"));
  // The usual entry point would rebuild dist/ from the sources.
  const project = { ...parse(readFileSync(join(root, "Pulumi.yaml"), "utf8")), main: "start.js" };
  writeFileSync(join(copy, "Pulumi.yaml"), stringify(project));
  writeFileSync(join(copy, "start.js"), 'module.exports = require("./dist/index.js");\n');
});
afterAll(() => rmSync(copy, { recursive: true, force: true }));

describe.each([
  ["a new cluster", undefined],
  ["an upgrade", kubernetes],
])("%s", (_, before) => {
  const lab = new Lab("next-minor");

  beforeAll(async () => {
    writeTable(releases);
    await provideVersions(next);
    await lab.begin();
    if (before === undefined) return;
    lab.configure({ cluster: { kubernetesVersion: before } });
    await lab.up(...inCopy);
  }, 5_400_000);
  afterAll(() => lab.end());

  test("refuses the next minor version without the opt-in", async () => {
    lab.configure({ cluster: { kubernetesVersion: next } });
    const { status, output } = await lab.pulumi("preview", ...inCopy);
    expect(output).toContain("set cluster.allowUntestedKubernetesVersion");
    expect(status).not.toBe(0);
  });

  test("with the opt-in, warns and uses kubeadm's default images", async () => {
    // The bundle does not contain this pause image, so the update fails if it uses the tag of the previous version.
    writeTable({ ...releases, [newestMinor]: { ...newest, pause: "0.0" } });
    lab.configure({ cluster: { kubernetesVersion: next, allowUntestedKubernetesVersion: true } });
    expect(await lab.up(...inCopy)).toContain(`not been tested with Kubernetes ${next}`);
    // An upgrade keeps the running etcd if it is newer than kubeadm's default.
    const isAhead = before !== undefined && newest.etcd.localeCompare(defaults.etcd, "en", { numeric: true }) > 0;
    await isOfVersion(lab, next, isAhead ? newest.etcd : defaults.etcd);
    expect(await lab.on("cp-1", "cat /etc/containerd/config.toml")).toContain(`/pause:${defaults.pause}'`);
  });

  if (before === undefined)
    test("the preview warns about exactly the feature gates that the API server no longer has", async () => {
      const metrics = await lab.kubectl(["get", "--raw", "/metrics"]);
      const gates = Object.keys(flagCatalogOf(kubernetes).featureGates);
      const removed = gates.filter((gate) => !metrics.includes(`kubernetes_feature_enabled{name="${gate}"`));
      expect(nextGates).toEqual({ minor: nextMinor, removed });
      onTestFinished(lab.configure({ cluster: { featureGates: { [removed[0]]: true } } }));
      const { output } = await lab.pulumi("preview", ...inCopy);
      expect(output).toContain(`cluster.featureGates.${removed[0]}: Kubernetes ${nextMinor} removes`);
    });

  test("a release that supports the version restarts nothing", async () => {
    const running = await processes(lab);
    writeTable({ ...releases, ...nextRelease });
    expect(await lab.up(...inCopy)).not.toContain("not been tested with Kubernetes");
    expect(await processes(lab)).toEqual(running);
    const { data } = await lab.get("configmap", "kubeadm-config", "-n", "kube-system");
    // The table's tag applies only from the next upgrade on, so etcd keeps kubeadm's default image.
    expect(parse(data.ClusterConfiguration).etcd.local).not.toHaveProperty("imageTag");
  });
});
