/**
 * Writes `stack.yaml` and `machines.yaml` to DIRECTORY. They describe machines that do not exist, for use in previews.
 * Usage: `workers.ts DIRECTORY WORKERS KUBERNETES-VERSION`.
 */
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { stringify } from "yaml";
import { newSshKey } from "../support/ssh-key";

const [directory, workers, kubernetesVersion] = process.argv.slice(2);
// A dummy key with a valid length.
const hostKey = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(43)}`;
// 198.18.0.0/15 is for benchmarks (RFC 2544).
const machine = (name: string, i: number) => ({ name, address: `198.18.${i >> 8}.${i & 255}`, hostKey });

const machines = {
  source: "static",
  controlPlanes: [1, 2, 3].map((n) => machine(`cp-${n}`, n)),
  loadBalancers: [machine("lb-1", 10)],
  workerPools: [
    {
      name: "workers",
      machines: Array.from({ length: Number(workers) }, (_, i) => machine(`worker-${i + 1}`, 256 + i)),
    },
  ],
};
const config = {
  // A stack configuration can hold only a few hundred machines. Every benchmark size uses a separate machines file, so
  // that the results are comparable.
  "kubeadm-ha:machines": { file: resolve(directory, "machines.yaml") },
  "kubeadm-ha:sshPrivateKey": newSshKey().private,
  // The default pod CIDR is large enough for only 256 Nodes.
  "kubeadm-ha:cluster": { kubernetesVersion, podCidr: "10.128.0.0/9" },
};
writeFileSync(join(directory, "machines.yaml"), stringify(machines));
writeFileSync(join(directory, "stack.yaml"), stringify({ config }), { mode: 0o600 });
