import { createHash } from "node:crypto";
import type { Elsewhere } from "./elsewhere";
import { runningMachine } from "./running-node";

/** The static pods of a control-plane node, in the order in which they must start. */
export const staticPods = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** Available to every fake binary. A static pod runs as long as its cgroup exists. */
const common = `root=$there/root; manifests=$root/etc/kubernetes/manifests cgroups=$root/sys/fs/cgroup
event() { echo "$*" >>$there/events; }`;

/**
 * The kubelet starts a static pod as soon as its manifest is moved into place. The file `pod-logs-dir` in the sandbox
 * has the kubelet setting `podLogsDir`.
 */
const mv = `command -p mv "$@" || exit
file=\${*: -1}
[[ $file == $manifests/*.yaml ]] || exit 0
pod=$(basename $file .yaml) version=$(<$file)
event "start $version $pod"
directory=$root$(cat $there/pod-logs-dir 2>/dev/null || echo /var/log/pods)
rm -rf "$directory"/kube-system_$pod-*
logs=$directory/kube-system_$pod-cp-1_$pod-$version/$pod
mkdir -p $cgroups/pod$pod-$version "$logs" $root/var/log/containers
touch "$logs/0.log"
ln -sf "$logs/0.log" $root/var/log/containers/$pod-cp-1_kube-system_$pod-$version.log`;

/** Takes no time. A pod without a manifest stops only here, so a script that does not wait leaves the pod running. */
const sleep = `exec 7>$there/kubelet.lock; flock 7
for pod in ${staticPods.join(" ")}; do
  [ ! -e $manifests/$pod.yaml ] && compgen -G "$cgroups/pod$pod-*" >/dev/null || continue
  event "stop $pod"
  rmdir $cgroups/pod$pod-*
done`;

const systemctl = `case $* in
  "restart containerd") event "restart containerd" ;;
  *"restart kubelet")
    binary=$(<$root/usr/local/bin/kubelet)
    event "restart $binary kubelet with $(<$root/var/lib/kubelet/config.yaml) settings and $(ls $cgroups | wc -l) pods"
    if [ $binary = new ]; then echo v1.37.2; else echo v1.36.3; fi >$there/kubelet-version ;;
  *ActiveEnterTimestampMonotonic*) echo 0 ;;
  *NRestarts*) echo 3 ;;
esac`;

/** Three members. The local member is healthy while its pod runs. */
const etcdctl = `case $* in
  *" member list "*)
    for n in 1 2 3; do echo "a$n, started, cp-$n, https://10.0.0.$n:2380, https://10.0.0.$n:2379, false"; done ;;
  *127.0.0.1*" endpoint health") compgen -G "$cgroups/podetcd-*" >/dev/null ;;
  *" lock "*) event "lock etcd"; echo held; exec tail -f /dev/null ;;
esac`;

/** A Node with one pod that has no controller. The file `cordoned` exists while the Node is cordoned. */
const kubectl = `case \${*:4} in
  "get node "*kubeletVersion*) cat $there/kubelet-version ;;
  "get node "*unschedulable*) [ ! -e $there/cordoned ] || echo true ;;
  "get node "*leaving*) [ ! -e $there/marked ] || cat $there/marked ;;
  "annotate node "*leaving=true) echo true >$there/marked ;;
  "annotate node "*leaving-) rm $there/marked ;;
  cordon*) event cordon; touch $there/cordoned ;;
  uncordon*) event uncordon; rm -f $there/cordoned ;;
  "get pods --all-namespaces "*emptyDir*) event "inspect pods"; echo "default web" ;;
  "get pods --all-namespaces "*) [ -e $there/evicted ] || echo "1 default web" ;;
  create*/pods/web/eviction*) cat >/dev/null; event evict; touch $there/evicted ;;
esac`;

const kubeadm = `case $* in
  version*) echo v1.37.2 ;;
  "init phase kubelet-start "*)
    echo new >$KUBEADM_INIT_DRYRUN_DIR/config.yaml
    echo 'KUBELET_KUBEADM_ARGS="--v=2"' >$KUBEADM_INIT_DRYRUN_DIR/kubeadm-flags.env ;;
esac`;

const defaults: Record<string, string> = {
  mv,
  sleep,
  systemctl,
  etcdctl,
  kubectl,
  kubeadm,
  kubelet: "echo Kubernetes $(<$there/kubelet-version)",
  containerd: "echo containerd github.com/containerd/containerd v2.2.0",
  df: "echo 99999",
  "containerd-shim-runc-v2": "",
  runc: "",
  "systemd-analyze": "",
  "dpkg-query": "",
};

/**
 * A fake node that runs Kubernetes 1.36.3, with the input for an upgrade to 1.37.2 from a bundle. Its manifests,
 * kubelet binary and kubelet settings contain the word "old", and their replacements contain "new".
 *
 * `programs` has bash code that runs before the default fake binary of the same name.
 */
export function outdatedNode(role: "control-plane" | "worker", programs: Record<string, string> = {}): Elsewhere {
  const names = Object.keys({ ...defaults, ...programs });
  const code = (name: string) => [common, programs[name] ?? "", defaults[name] ?? ""].join("\n");
  const machine = runningMachine(role, Object.fromEntries(names.map((name) => [name, code(name)])));
  machine.note("kubelet-version", "v1.36.3\n");
  machine.input("kubeadm.yaml", "kind: ClusterConfiguration\nkubernetesVersion: v1.37.2\n");
  machine.write("/proc/uptime", "1000.00 0.00\n");
  machine.write("/usr/local/bin/kubelet", "old\n", 0o755);
  machine.write("/var/lib/kubelet/config.yaml", "old\n");
  machine.write("/var/lib/kubelet/kubeadm-flags.env", 'KUBELET_KUBEADM_ARGS="--v=1"\n');
  machine.write("/etc/kubernetes/admin.conf", "server: https://10.0.0.10:6443\n");
  for (const path of ["/var/tmp", "/sys/fs/cgroup"]) machine.mkdir(path);
  addBundle(machine);
  if (role === "control-plane") addStaticPods(machine);
  return machine;
}

function addBundle(machine: Elsewhere): void {
  const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");
  const binaries = "kubeadm kubelet kubectl containerd containerd-shim-runc-v2 ctr runc etcdctl".split(" ");
  for (const name of binaries) machine.write(`/opt/bundle/bin/${name}`, "new\n");
  const sums = binaries.map((name) => `${sha256("new\n")}  bin/${name}\n`).join("");
  machine.write("/opt/bundle/SHA256SUMS", sums);
  machine.input("software/way", "bundle\n");
  machine.input("software/bundle.env", `SOURCE=${machine.root}/opt/bundle SHA256=${sha256(sums)}\n`);
  machine.input("software/containerd-3.toml", "version = 3\n");
  for (const unit of ["containerd.service", "kubelet.service", "10-kubeadm.conf"])
    machine.input(`software/units/${unit}`, "[Service]\n");
}

/** Adds the running pods, and the files that kubeadm has rendered for the update. */
function addStaticPods(machine: Elsewhere): void {
  machine.input("etcd-data-dir", `${machine.root}/var/lib/etcd\n`);
  machine.input("wanted/config.yaml", "new\n");
  machine.input("wanted/kubeadm-flags.env", 'KUBELET_KUBEADM_ARGS="--v=2"\n');
  for (const pod of staticPods) {
    machine.write(`/etc/kubernetes/manifests/${pod}.yaml`, "old\n");
    machine.input(`wanted/${pod}.yaml`, "new\n");
    machine.mkdir(`/sys/fs/cgroup/pod${pod}-old`);
    machine.write(`/var/log/pods/kube-system_${pod}-cp-1_${pod}-old/${pod}/0.log`, "");
  }
}

/** Returns what has happened to the node's pods, services and Node object since the last call, in order. */
export function takeEvents(machine: Elsewhere): string[] {
  const events = machine.read("events").match(/.+/g) ?? [];
  machine.note("events", "");
  return events;
}

/** Returns the content of each static pod's manifest, or "" if the manifest is missing. */
export function readManifests(machine: Elsewhere): string[] {
  return staticPods.map((pod) => machine.content(`/etc/kubernetes/manifests/${pod}.yaml`).trim());
}
