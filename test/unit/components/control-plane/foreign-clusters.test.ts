import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

// Whoever gives the CAs of a living cluster as custom ones wants to keep it. What looks like a half-done join of ours
// would be cleared, etcd's data with it.

/** A control plane that somebody has made with `kubeadm init` or `kubeadm join`, and others that serve beside it. */
function controlPlane(): Elsewhere {
  const machine = new Elsewhere({ curl: "exit 0", kubeadm: "exit 0" });
  for (const file of ["ca.crt", "ca.key", "apiserver.key"]) machine.write(`/etc/kubernetes/pki/${file}`, file);
  machine.write("/etc/kubernetes/kubelet.conf", "theirs");
  machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "theirs");
  machine.write("/var/lib/etcd/member/wal/0.wal", "theirs");
  machine.input("pki/ca.crt", "ca.crt");
  machine.input("pki/ca.key", "ca.key");
  machine.input("software/way", "preinstalled\n");
  machine.input("peers", "192.0.2.12\n");
  machine.input("address", "192.0.2.11");
  machine.input("etcd-data-dir", "/var/lib/etcd");
  return machine;
}

function refuses(script: string, args: string[]): void {
  const machine = controlPlane();
  const before = machine.files();
  const { status, stderr } = machine.step(script, args);
  expect(stderr).toMatch(/is a control plane of this cluster already, and not made by kubeadm-ha\n {2}expected: /);
  expect(status).toBe(1);
  expect(machine.files()).toEqual(before);
}

test("init leaves a control plane alone that others made, whose CA it was given", () =>
  refuses("control-plane/init.sh", ["cp-1", ""]));

test("a join does, too", () => refuses("control-plane/join.sh", ["cp-1", "kube-system"]));
