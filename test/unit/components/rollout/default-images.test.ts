import { expect, test } from "vitest";
import { prepareInput } from "../../../../cli/lib/check/input";
import { outdatedNode } from "../../../support/shell/outdated-node";
import { shell } from "../../../support/shell/shell";

// A node switches between kubeadm's default images and the version table when it is upgraded to an untested version,
// and again when a later release of kubeadm-ha supports that version.

const manifest = (image: string) => `    - --initial-cluster=cp-1\n    image: ${image}\n`;
const interrupted = `rollback_keep "$MANIFESTS/etcd.yaml"; sed -i s/3.7.10/3.7.99/ "$MANIFESTS/etcd.yaml"`;
const patched = 'mkdir "$INPUT/patches"; echo "image: a.test/etcd:3.7.9-0" >"$INPUT/patches/etcd04+strategic.yaml"';

test.each([
  ["an older patch release", false, "a.test/etcd:3.7.9-0", ""],
  ["an older patch release after an interruption", false, "a.test/etcd:3.7.9-0", interrupted],
  ["a later patch release", true, "a.test/etcd:3.7.11-0", ""],
  ["the previous minor version of a reverted upgrade", true, "a.test/etcd:3.6.16-0", ""],
  ["a different repository", true, "a.example/etcd:3.7.9-0", ""],
  ["a patched image", true, "a.test/etcd:3.7.9-0", patched],
])("%s changes the etcd manifest: %s", (_, changes, image, before) => {
  const current = manifest("a.test/etcd:3.7.10-0");
  const { stdout, stderr } = shell(
    `MANIFESTS=$INPUT/current; mkdir "$ROLLOUT_WANTED"
     ${before}
     static_pods_render; cat "$ROLLOUT_WANTED/etcd.yaml"`,
    {
      libraries: ["rollout/rollout", "rollout/static-pods"],
      input: { "current/etcd.yaml": current, rendered: manifest(image), "etcd-data-dir": "/var/lib/etcd\n" },
      programs: { kubeadm: '[ "$3" != etcd ] || cp $there/input/rendered $KUBEADM_INIT_DRYRUN_DIR/etcd.yaml' },
    },
  );
  expect(stdout, stderr).toContain(changes ? image : "a.test/etcd:3.7.10-0");
  if (!changes && !before) expect(stdout).toBe(current);
});

test("containerd needs a restart only if the table's pause image differs from kubeadm's default", () => {
  const [untested, same, different] = ["kubeadm-default", "3.11", "3.12"].map((tag) => {
    const machine = outdatedNode("worker", { kubeadm: '[ "$1" != config ] || echo registry.k8s.io/pause:3.11' });
    machine.input("software/containerd-3.toml", `sandbox = 'a.test/pause:${tag}'\n`);
    const { status, stdout, stderr } = machine.run(["shell/software/install"], "software_runtime");
    expect(status, stderr).toBe(0);
    return stdout;
  });
  expect(same).toBe(untested);
  expect(different).not.toBe(untested);
});

test("kubeadm-ha check accepts an untested version", () => {
  const options = { kubernetesVersion: "1.38.0", allowUntestedKubernetesVersion: true };
  expect(() => prepareInput({ machines: [], options })).not.toThrow();
});
