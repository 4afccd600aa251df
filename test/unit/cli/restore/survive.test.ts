import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const flag = "    - --force-new-cluster\n";
const manifest = (data: string, more = "") => `spec:
  containers:
  - command:
    - etcd
${more}    - --data-dir=${data}
`;

test("removes the --force-new-cluster flag that an interrupted attempt left in the etcd manifest", () => {
  const machine = new Elsewhere({
    // The interrupted attempt has already made cp-2 the only etcd member.
    etcdctl:
      'case $* in *" member list "*) echo "b2, started, cp-2, https://10.0.0.12:2380, https://10.0.0.12:2379, false" ;; esac',
    curl: "true",
    ss: "true",
    kubectl: "true",
  });
  machine.input("instance-id", "cp-2\n");
  const data = `${machine.root}/var/lib/etcd`;
  machine.write("/etc/kubernetes/manifests/etcd.yaml", manifest(data, flag));
  machine.write("/etc/kubernetes/admin.conf", "");
  for (const pod of ["kube-apiserver", "kube-controller-manager", "kube-scheduler"])
    machine.write(`/var/lib/kubeadm-ha/stopped/${pod}.yaml`, "    - --advertise-address=10.0.0.12\n");
  machine.write("/var/lib/kubeadm-ha/stopped/etcd.yaml", manifest(data));
  machine.write("/var/lib/etcd/member/wal/0.wal", "data\n");
  const { status, stderr } = machine.step("cli/restore/survive.sh", []);
  expect(status, stderr).toBe(0);
  expect(machine.read("root/etc/kubernetes/manifests/etcd.yaml")).toBe(manifest(data));
  expect(machine.below("/var/lib/kubeadm-ha/stopped")).toEqual([]);
  expect(machine.below("/etc/kubernetes/manifests")).toHaveLength(4);
});
