import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

// A user may configure the CAs of a running cluster as custom CAs. The scripts must detect that cluster. Otherwise they
// would mistake its nodes for incomplete joins and wipe them, including the etcd data.

/** A control-plane node that was created by running kubeadm manually, in a cluster with other running nodes. */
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
  expect(stderr).toMatch(/already a control-plane node .*kubeadm-ha did not create.*\n {2}expected: /);
  expect(status).toBe(1);
  expect(machine.files()).toEqual(before);
}

test("init refuses a control-plane node that has the configured CA but was not created by kubeadm-ha", () =>
  refuses("control-plane/init.sh", ["cp-1", ""]));

test("join refuses a control-plane node that has the configured CA but was not created by kubeadm-ha", () =>
  refuses("control-plane/join.sh", ["cp-1", "kube-system"]));
