import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

const image = (name: string) => `    image: registry.k8s.io/${name}\n`;

test.each([
  ["3.7.0-0", "was taken over", "1.37.2", ': >"$STATE/takeovers"'],
  ["3.7.3-0", "was taken over, and is upgraded", "1.37.3", ': >"$STATE/takeovers"'],
  ["3.7.3-0", "was not taken over", "1.37.2", ""],
])("a member with etcd 3.7.0-0 gets %s if its node %s", (tag, _, version, mark) => {
  const { stdout, stderr } = shell('upgrade_etcd_keep_newer "$INPUT/wanted/etcd.yaml"; cat "$INPUT/wanted/etcd.yaml"', {
    libraries: ["rollout/upgrade-etcd"],
    before: `MANIFESTS=$INPUT/manifests; ${mark}`,
    input: {
      "kubeadm.yaml": `kubernetesVersion: v${version}\n`,
      "manifests/etcd.yaml": image("etcd:3.7.0-0"),
      "manifests/kube-scheduler.yaml": image("kube-scheduler:v1.37.2"),
      "wanted/etcd.yaml": image("etcd:3.7.3-0"),
    },
  });
  expect(stdout, stderr).toBe(image(`etcd:${tag}`));
});
