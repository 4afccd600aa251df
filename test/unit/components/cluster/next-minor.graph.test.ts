import * as pulumi from "@pulumi/pulumi";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { KubeadmCluster, KubeadmHosts } from "../../../../components";
import { versionProblems } from "../../../../components/cluster/validation/version";
import releases from "../../../../components/kubeadm/versions/releases.json";
import { releaseOf } from "../../../../components/kubeadm/versions/supported";
import { checkConfig } from "../../../../stacks/program/config";
import { textOf } from "../../../support/docs";
import { hostKey, sshKey, staticConfig } from "../../../support/fixtures";
import { recordProgram } from "../../../support/pulumi/graph";

const table = { ...releases };
const untested = { kubernetesVersion: "1.37.2", allowUntestedKubernetesVersion: true };
const controlPlanes = [1, 2, 3].map((i) => ({
  name: `cp-${i}`,
  address: `10.0.0.${i}`,
  ssh: { privateKey: sshKey, hostKey },
}));
const args = { ...untested, controlPlanes, install: { mode: "packages" as const } };
const check = (cluster: object) => () =>
  checkConfig({ ...staticConfig, cluster: { ...staticConfig.cluster, ...cluster } });

beforeEach(() => {
  Reflect.deleteProperty(releases, "1.37");
});
afterEach(() => {
  Object.assign(releases, table);
  vi.restoreAllMocks();
});

test("the next minor version needs the opt-in, and the error names the key", () => {
  expect(check({ kubernetesVersion: "1.37.2" })).toThrow(/"1\.37\.2".*set cluster\.allowUntestedKubernetesVersion/);
  expect(check(untested)).not.toThrow();
});

test.each(["1.38.0", "2.37.0", "1.34.0", "1.37.0-rc.1"])("the opt-in does not allow %s", (kubernetesVersion) => {
  expect(check({ ...untested, kubernetesVersion })).toThrow(/not a supported .*only .*next minor/);
});

test("the opt-in does not change the images of a supported version", () => {
  expect(releaseOf("1.36.3", true)).toEqual(releaseOf("1.36.3"));
});

test.each([
  ["KubeadmHosts", () => new KubeadmHosts("next", args), "ETCD_TAG=\n"],
  [
    "KubeadmCluster",
    () => new KubeadmCluster("next", { ...args, controlPlaneEndpoint: "api.invalid:6443" }),
    'imageTag: ""\n',
  ],
])("%s warns, and leaves the image tags to kubeadm", async (_, program, etcd) => {
  const warn = vi.spyOn(pulumi.log, "warn").mockResolvedValue();
  const graph = await recordProgram(program, { config: {}, preview: true });
  const input = graph.map(({ clear }) => clear.stdin).join("\n");
  expect(input.includes(etcd)).toBe(true);
  expect(input.includes(table["1.36"].etcd)).toBe(false);
  expect(input.includes("sandbox = 'registry.k8s.io/pause:kubeadm-default'")).toBe(true);
  expect(warn.mock.calls.filter(([text]) => /not been tested .*1\.37\.2/.test(text))).toHaveLength(1);
});

test.each(["1.35", "1.36", "1.37"])(
  "the version %s gets a tested patch version as a suggestion",
  (kubernetesVersion) => {
    const [, tested] = new RegExp(`did you mean (${kubernetesVersion}\\.\\d+)\\?`).exec(
      versionProblems({ kubernetesVersion }, { options: "" })[0].message,
    );
    expect(textOf("docs/upgrades.md")).toMatch(new RegExp(`^\\| ${kubernetesVersion} .* ${tested}`, "m"));
  },
);
