import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { initConfiguration } from "../../../../components/kubeadm/configuration";
import { runStep } from "../../../support/shell/run-step";

const endpoint = "10.0.0.10:6443";
const kubeadm = initConfiguration({ name: "cp-1", address: "10.0.0.11" }, endpoint, { kubernetesVersion: "1.36.3" });
const record = `0123\n${kubeadm.split("---\n")[1]}`;

const image = "ghcr.io/flannel-io/flannel:v0.28.11";
const manifest = `image: ${image}\n`;

/** The arguments of each `kubectl delete` in the last run. */
let deleted: string[];

/** Runs network/apply.sh against a fake cluster that was created with the pod CIDR 10.244.0.0/16 and `endpoint`. */
function apply(
  podCidr: string,
  at: string,
  { curl = "exit 0", way = "packages", images = "", input = {}, files = {}, faults = "" } = {},
) {
  const { read, ...result } = runStep("network/apply.sh", {
    args: ["flannel", podCidr],
    input: { endpoint: `${at}\n`, image, "manifest.yaml": manifest, "software/way": way, ...input },
    files: { record, faults, ...files },
    programs: {
      curl,
      ctr: `printf "%s\\n" ${images}`,
      kubectl: `echo "\${*:4}" >>$there/calls; . $there/faults
case "\${*:4}" in
  "get "*kube-router* | "delete "*) ;;
  "-n kube-system get configmap kubeadm-config "*) cat $there/record ;;
  "apply --server-side --force-conflicts --validate=false -f "*) cat "\${@: -1}" >$there/applied ;;
  *) echo "unexpected: $*" >&2; exit 1 ;;
esac`,
    },
  });
  deleted = read("calls").match(/(?<=^delete ).*/gm) ?? [];
  return { ...result, applied: read("applied") };
}

describe("the manifest of the pod network", () => {
  test("is applied unchanged", () => {
    expect(apply("10.244.0.0/16", endpoint)).toEqual({
      status: 0,
      stdout: "",
      stderr: expect.stringMatching(/^applying .*flannel.*\n$/),
      applied: manifest,
    });
  });

  test.each([
    ["pod CIDR", "10.9.0.0/16", endpoint, /created with podSubnet: 10\.244\.0\.0\/16.* podSubnet: 10\.9\.0\.0\/16\n/],
    [
      "endpoint",
      "10.244.0.0/16",
      "10.0.0.9:6443",
      /created with controlPlaneEndpoint: 10\.0\.0\.10:6443.* controlPlaneEndpoint: 10\.0\.0\.9:6443\n/,
    ],
  ])("is rejected if the %s has changed since the cluster was created", (_, podCidr, at, found) => {
    const { stderr, ...result } = apply(podCidr, at);
    expect(result).toEqual({ status: 1, stdout: "", applied: "" });
    expect(stderr).toMatch(found);
    expect(stderr).toMatch(/immutable\n {2}to do: revert /);
  });

  test("is left to the next control-plane node if the API server is unreachable, and curl's error is shown", () => {
    const { status, stderr, applied } = apply("10.244.0.0/16", endpoint, {
      curl: "echo 'curl: (7) refused' >&2; exit 7",
    });
    expect({ status, applied }).toEqual({ status: 75, applied: "" });
    expect(stderr).toContain("curl: (7) refused");
  });

  // test/e2e/first-run.test.ts covers the install mode `bundle`.
  test.each([
    ["preinstalled", ["v0.26.7", "v0.9.1"], "v0.26.7"],
    ["preinstalled", ["v0.26.7", "v0.28.11", "v0.29.0"], "v0.28.11"],
    ["preinstalled", [], "v0.28.11"],
    ["preinstalled", ["v0.29.0"], "v0.29.0"],
    ["packages", ["v0.26.7"], "v0.28.11"],
  ])("in mode %s, on nodes with the flannel images %j, uses %s", (way, tags, expected) => {
    const images = [...tags.map((tag) => `flannel:${tag}`), "flannel-cni-plugin:v1.6.2"];
    const names = images.map((name) => `ghcr.io/flannel-io/${name}`).join(" ");
    const { applied, stdout } = apply("10.244.0.0/16", endpoint, { way, images: names });
    expect(applied).toBe(`image: ghcr.io/flannel-io/flannel:${expected}\n`);
    expect(stdout.includes("warning: ")).toBe(expected === "v0.26.7");
  });
});

describe("the first update after a takeover", () => {
  const images = (flannel: string, plugin: string, engine: string) => [
    `ghcr.io/flannel-io/flannel-cni-plugin:${plugin}`,
    `ghcr.io/flannel-io/flannel:${flannel}`,
    `ghcr.io/flannel-io/flannel:${flannel}`,
    `docker.io/cloudnativelabs/kube-router:${engine}`,
  ];
  const render = (list: string[]) => list.map((each) => `    image: ${each}\n`).join("");
  const wanted = images("v0.29.0", "v1.10.0-flannel1", "v2.12.1");
  const older = images("v0.28.11", "v1.9.0-flannel1", "v2.12.0");
  const run = (running: string[], files: object = { "state/taking-over": "" }) =>
    apply("10.244.0.0/16", endpoint, {
      input: { image: wanted[1], "policy-image": wanted[3], "manifest.yaml": render(wanted) },
      files,
      faults: `case "$*" in *"get daemonsets"*..image*) printf %s '${running.join(" ")}'; exit ;; esac\n`,
    });

  test("keeps the running images of an earlier release, and explains how to update each image", () => {
    const { status, stdout, stderr, applied } = run(older);
    expect(status, stderr).toBe(0);
    expect(applied).toBe(render(older));
    expect(stdout.match(/warning: .*--rerun network/g)).toHaveLength(3);
  });

  test.each([
    ["the same images", wanted],
    ["no pod network", []],
    ["an image from a different repository", ["example.com/flannel:v0.28.11"]],
  ])("applies the stack's images without a warning if the cluster has %s", (_, running) => {
    expect(run(running)).toMatchObject({ status: 0, stdout: "", applied: render(wanted) });
  });

  test("is the only update that keeps the running images", () => {
    expect(run(older, {})).toMatchObject({ status: 0, stdout: "", applied: render(wanted) });
  });
});

describe("kube-router", () => {
  const engine = "docker.io/cloudnativelabs/kube-router:v2.12.1";
  const input = { "policy-image": engine, "manifest.yaml": `image: ${engine}\n` };
  const when = (pattern: string, answer: string) => `case "$*" in ${pattern}) echo '${answer}'; exit ;; esac\n`;
  const installed = when("*daemonset/kube-router*containers*", engine);
  const rolledOut = when("*daemonset/kube-router*metadata.uid*", "uid|RollingUpdate|1|1|3|3|3");
  const run = (options) => apply("10.244.0.0/16", endpoint, options);

  test("is refused beside the user's own kube-router", () => {
    const { status, stderr, applied } = run({ input, faults: when("*daemonsets*", "kube-system/kube-router") });
    expect({ status, applied }).toEqual({ status: 1, applied: "" });
    expect(stderr).toMatch(/networkPolicy is true.* kube-system\/kube-router\n/);
  });

  test("uses the version that preinstalled nodes have", () => {
    const older = engine.replace("2.12.1", "2.12.0");
    expect(run({ input, way: "preinstalled", images: older }).applied).toBe(`image: ${older}\n`);
  });

  test("is not removed while the manifest includes it", () => {
    expect(run({ input, faults: installed }).status).toBe(0);
    expect(deleted).toEqual([]);
  });

  test("deletes its rules with its own image, and its DaemonSet is deleted last", () => {
    const { status, stderr, applied } = run({ faults: installed + rolledOut + when("*get*numberAvailable*", "3 3 3") });
    expect(status, stderr).toBe(0);
    expect(parse(applied).spec.template.spec.initContainers).toMatchObject([{ image: engine }]);
    expect(deleted.at(-1)).toContain("daemonset/kube-router");
  });

  test("keeps its DaemonSet, with a warning, if a node has not deleted its rules", () => {
    const { status, stdout } = run({ faults: installed + rolledOut + when("*get*numberAvailable*", "3 2 2") });
    expect([status, stdout]).toEqual([0, expect.stringMatching(/warning: .*--rerun network/)]);
    expect(deleted.join()).not.toContain("daemonset");
  });
});
