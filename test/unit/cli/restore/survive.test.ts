import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const flag = "    - --force-new-cluster\n";
const manifest = (data: string, more = "") => `spec:
  containers:
  - command:
    - etcd
${more}    - --data-dir=${data}
`;

test("a survivor whose first try was cut off does not keep the flag by which it would drop the others again", () => {
  const there = new Elsewhere({
    // Alone since the first try.
    etcdctl:
      'case $* in *" member list "*) echo "b2, started, cp-2, https://10.0.0.12:2380, https://10.0.0.12:2379, false" ;; esac',
    curl: "true",
    ss: "true",
    kubectl: "true",
  });
  there.input("instance-id", "cp-2\n");
  const data = `${there.root}/var/lib/etcd`;
  there.write("/etc/kubernetes/manifests/etcd.yaml", manifest(data, flag));
  there.write("/etc/kubernetes/admin.conf", "");
  for (const pod of ["kube-apiserver", "kube-controller-manager", "kube-scheduler"])
    there.write(`/var/lib/kubeadm-ha/stopped/${pod}.yaml`, "    - --advertise-address=10.0.0.12\n");
  there.write("/var/lib/kubeadm-ha/stopped/etcd.yaml", manifest(data));
  there.write("/var/lib/etcd/member/wal/0.wal", "data\n");
  const { status, stderr } = there.step("cli/restore/survive.sh", []);
  expect(status, stderr).toBe(0);
  expect(there.read("root/etc/kubernetes/manifests/etcd.yaml")).toBe(manifest(data));
  expect(there.below("/var/lib/kubeadm-ha/stopped")).toEqual([]);
  expect(there.below("/etc/kubernetes/manifests")).toHaveLength(4);
});
