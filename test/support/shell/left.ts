import { createHash } from "node:crypto";
import { expect } from "vitest";
import { Elsewhere } from "./elsewhere";

/** The CA of the cluster. */
export const ca = "the CA\n";
/** The fingerprint of the CA, as a cluster node stores it. */
export const marker = `${createHash("sha256").update(ca).digest("hex")}\n`;
/** The shell libraries that reset a machine. */
export const reset = ["shell/reset/machine"];
/** Replaces `kill`, so that no process on the test machine is ever killed. */
const guarded = (
  lines: string,
) => `kill() { echo "kill $*" >>$there/calls; : >/sys/fs/cgroup/kubepods.slice/cgroup.procs; }
there=\${SCRIPT_ROOT%/step}; ${lines}`;
/** Runs bash code with the reset libraries loaded. */
export const run = (machine: Elsewhere, lines = "reset_node") => machine.run(reset, guarded(lines));

/** Files that belong to OS packages, an administrator or other software. */
export const theirs: [string, string, number?][] = [
  ["/etc/containerd/config.toml", "theirs\n", 0o640],
  ["/etc/fstab", "/dev/sda1 / ext4 defaults 0 1\n/dev/sda2 none swap sw 0 0\n"],
  ["/etc/kubernetes/cloud.conf", "theirs\n", 0o600],
  ["/etc/cni/net.d/99-loopback.conf", "theirs\n"],
  ["/opt/cni/bin/loopback", "theirs\n", 0o755],
  ["/usr/local/bin/kubectl", "theirs\n", 0o755],
  ["/var/lib/etcd/notes", "theirs\n"],
  ["/var/log/kubernetes/theirs.log", "theirs\n"],
  ["/var/log/syslog", "theirs\n"],
];

/** Bash code that installs the same files as a node join, using kubeadm-ha's own shell functions. */
export const joining = `
  mkdir -p "$STATE"; for f in config sysctl program unit fstab; do echo "ours $f" >"$INPUT/$f"; done
  sed -E 's/^([^ ]+ none swap)/# kubeadm-ha: \\1/' /etc/fstab >"$INPUT/fstab"
  write_if_changed "$INPUT/sysctl" /etc/sysctl.d/90-kubeadm-ha.conf
  write_if_changed "$INPUT/fstab" /etc/fstab
  containerd_save_original
  for f in kubeadm kubelet kubectl; do write_if_changed "$INPUT/program" /usr/local/bin/$f 0755; done
  write_if_changed "$INPUT/program" /opt/cni/bin/bridge 0755
  write_if_changed "$INPUT/unit" /etc/systemd/system/containerd.service
  write_if_changed "$INPUT/unit" /etc/systemd/system/kubelet.service.d/10-kubeadm.conf 0600
  write_if_changed "$INPUT/config" /etc/containerd/config.toml
  write_if_changed "$INPUT/config" /etc/containerd/certs.d/docker.io/hosts.toml
  mkdir -p "$ORIGINAL_WANTED"; for s in containerd kubelet; do ln -s "/x/$s" "$ORIGINAL_WANTED/$s.service"; done
  echo x >"$CONTAINERD_STARTED"`;

/** The files of a running control-plane node. */
export const running: [string, string, number?][] = [
  ["/etc/kubernetes/pki/ca.crt", ca],
  ["/etc/kubernetes/pki/ca.key", "KEY\n", 0o600],
  ["/etc/kubernetes/pki/etcd/ca.key", "KEY\n", 0o600],
  ["/etc/kubernetes/security/encryption.yaml", "KEY\n", 0o600],
  ["/etc/kubernetes/manifests/etcd.yaml", "    - etcd\n    - --data-dir=/var/lib/etcd\n"],
  ["/etc/kubernetes/admin.conf", "KEY\n"],
  ["/etc/kubernetes/kubelet.conf", "KEY\n"],
  ["/etc/cni/net.d/10-flannel.conflist", "{}\n"],
  ["/etc/systemd/system/kubeadm-ha-approve.service", "[Service]\n"],
  ["/usr/local/lib/kubeadm-ha/approve.sh", "exit\n"],
  ["/run/kubeadm-ha/control-plane-join/input/pki/ca.key", "KEY\n"],
  ["/run/flannel/subnet.env", "FLANNEL_NETWORK=10.244.0.0/16\n"],
  ["/run/netns/cni-1", ""],
  ["/var/lib/cni/networks/x", ""],
  ["/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db", "images\n"],
  ["/var/lib/containerd/kubeadm-ha/0123", ""],
  ["/var/lib/etcd/member/wal/0.wal", "data\n"],
  ["/var/lib/kubeadm-ha/member", marker],
  ["/var/lib/kubeadm-ha/shared/ca.key", "KEY\n"],
  ["/var/lib/kubelet/config.yaml", "x\n"],
  ["/var/lib/kubelet/pki/kubelet.key", "KEY\n"],
  ["/var/log/kubernetes/audit/audit.log", "users\n"],
  ["/var/log/pods/kube-system_etcd/etcd/0.log", "x\n"],
  ["/var/log/kubeadm-ha/join.log", "x\n"],
  ["/sys/fs/cgroup/kubepods.slice/cgroup.procs", "4194305\n4194306\n"],
];

/** Creates a fake machine with the given files. The script under test gets the cluster's CA as an input file. */
export function machineWith(files: [string, string, number?][], programs: Record<string, string> = {}) {
  const machine = new Elsewhere(programs);
  for (const [path, text, mode] of files) machine.write(path, text.replace("=/var", `=${machine.root}/var`), mode);
  machine.input("pki/ca.crt", ca);
  return machine;
}

/** A control-plane node on a machine that already had the files in {@link theirs}. */
export function controlPlane(programs: Record<string, string> = {}) {
  const machine = machineWith(theirs, programs);
  const before = machine.files();
  const { status, stderr } = machine.run(reset, joining);
  expect(status, stderr).toBe(0);
  for (const [path, text, mode] of running) machine.write(path, text.replace("=/var", `=${machine.root}/var`), mode);
  return { machine, before };
}

/** Whether to compare this file after a reset. Files in /proc, /sys and /var/log/kubeadm-ha are ignored. */
export const stays = (file: string) => !/^\/(proc|sys)\/|^\/var\/log\/kubeadm-ha\//.test(file);
/** Lists the files on the machine, except those in /proc, /sys and /var/log/kubeadm-ha. */
export const left = (machine: Elsewhere) => machine.files().filter(stays);
