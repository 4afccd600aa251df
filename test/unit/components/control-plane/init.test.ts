import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

test("a repeated init still waits for the Network Load Balancer", () => {
  const machine = new Elsewhere({ openssl: "true", curl: "echo probe >>$there/probes" });
  for (const file of ["pki/ca.crt", "kubelet.conf", "manifests/kube-apiserver.yaml"])
    machine.write(`/etc/kubernetes/${file}`, "x\n");
  machine.write("/etc/kubernetes/admin.conf", "server: https://api.example.com:6443\n");
  machine.write("/var/lib/kubeadm-ha/member", createHash("sha256").update("x\n").digest("hex"));
  for (const file of ["pki/ca.crt", "network-load-balancer", "software/way", "address"]) machine.input(file, "x\n");
  const { status, stderr } = machine.step("control-plane/init.sh", ["cp-1", ""]);
  expect(status, stderr).toBe(0);
  expect(stderr).toContain("the cluster already exists on cp-1");
  expect(machine.read("probes")).toContain("probe");
});
