// What each Go template prints for the objects in objects.ts. UID, TIME, REQUEST and TOKEN replace generated values.

/** The script, the command that reaches the template, and everything that kubectl prints for templates meanwhile. */
type Case = [script: string, command: string, printed: string];

const moved = [
  "UID default web",
  "-UID kube-system coredns-a",
  "-UID kube-system kube-apiserver-cp-1",
  "-UID kube-system kube-proxy-a",
];
const proxyPods = ["of-kube-proxy cp-1 r1 True kube-proxy-a", "of-kube-proxy w-1 r1 Terminating kube-proxy-b"];
const allowlist = "cp-1 10.0.0.1\n--\ncp-0\n==\nw-0";
const request = (name, decided) => `${name}|system%3Anode%3Acp-1|server+auth,|${decided}|REQUEST`;
const lines = (...all: string[]) => all.map((line) => `${line}\n`).join("");

export const cases: Case[] = [
  ["addons/await-nodes", "nodes_are_ready", lines("cp-1", 'w-1 is not Ready: "no CNI"')],
  [
    "addons/inventory",
    'kube get -n kube-system configmap kube-proxy -o "$INVENTORY_FORMAT"; kube get nodes -l kubeadm-ha/pool -o "$INVENTORY_FORMAT"',
    lines(
      "ConfigMap v1 kube-proxy kube-system",
      '\tkubectl\t{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"kube-proxy","namespace":"kube-system","uid":"UID"}}',
      "Node v1 w-1 ",
      ...Array(2).fill(
        '\tkubectl\t{"apiVersion":"v1","kind":"Node","metadata":{"name":"w-1","namespace":"","uid":"UID"}}',
      ),
    ),
  ],
  ["addons/objects", 'objects_split demo "$INPUT/hook.yaml" own', lines("ConfigMap v1 a b helm.sh/hook =pre-install")],
  ["cli/kubeconfig/bindings", "action_list", lines("binding everywhere view ", "binding here view default")],
  [
    "cli/lib/rerun/nodes",
    "are_registered",
    lines("node cp-1 cloud%3A%2F%2F1 10.244.0.0/24", "annotations cp-1 10.0.0.1", "node w-1 ", "annotations w-1"),
  ],
  ["control-plane/approver/approve", "list_nodes", "cp-1 10.0.0.1"],
  [
    "control-plane/approver/approve",
    "waiting[denied]=; judge_waiting",
    `cp-1 10.0.0.1${lines(request("denied", "decided"))}`,
  ],
  ["control-plane/approver/approve", "events", lines(request("denied", "decided"), request("refused", ""))],
  ["control-plane/kubeadm-certificates/revoke", "uploads", "bootstrap-token-upload "],
  ["machines/vm/observe", "main", lines("cp-1 True", "w-1 False")],
  ["membership/managed-labels", "managed_read", "cp-1|a|b"],
  [
    "membership/reconcile",
    "list_nodes",
    lines(
      'cp-1|=||a=b:NoSchedule,||True|"cloud://1"',
      "w-1||=|node.cloudprovider.kubernetes.io/uninitialized=:NoSchedule,|=general|False|",
    ),
  ],
  ["network/dns", "explain_daemonset", lines('"denied"')],
  ["network/probe", "probe_list", lines("w-1 Failed 3 10.244.1.2")],
  ["network/probe", "probe_last_event w-1", lines('"no sandbox"')],
  ["network/verify", "read_nodes", lines("cp-1 True", "w-1 False uninitialized")],
  ["rollout/control-plane", "api_servers_read", `${lines('cp-1 "10.0.0.1"')}${allowlist}${lines('cp-1 "a:1"')}`],
  ["rollout/reboot/network", "network_pods cp-1", lines("kube-system/coredns-local -", "kube-system/kube-proxy TIME")],
  ["rollout/upgrade-checks", "upgrade_refuse_skew 1.37.2 1.37.3", lines("cp-1 v1.37.2", "w-1 v1.36.0")],
  [
    "rollout/upgrade-checks",
    "upgrade_refuse_containerd 1.37.2 1.38.0",
    `${lines("cp-1 containerd%3A%2F%2F2.3.7", "w-1 containerd%3A%2F%2F1.7.0")}${allowlist}`,
  ],
  ["rotation/check", "read_nodes", lines("cp-1 TIME v1.37.2", "w-1 TIME v1.36.0")],
  [
    "rotation/check",
    'printf "%s\\n" cp-1 w-1 >"$INPUT/found"; old_pods 2000',
    lines(
      "default/web TIME +",
      "kube-system/coredns-a TIME ",
      "kube-system/kube-apiserver-cp-1 TIME ",
      "kube-system/kube-proxy-a TIME +",
      "default/trusting TIME +",
      "kube-system/kube-proxy-b TIME stopping+",
    ),
  ],
  ["rotation/check", "old_secrets", lines("kube-system/new-token TOKEN", "kube-system/old-token old.claims.signature")],
  ["shell/kube/addons", "addons_settings", lines("TIME")],
  ["shell/kube/addons", "addons_proxy_began", lines("TIME")],
  ["shell/kube/api", "kube_control_planes", lines('cp-1 "10.0.0.1"')],
  ["shell/kube/daemonset", "daemonset_record_broken kube-system kube-proxy", lines(...proxyPods)],
  [
    "shell/kube/daemonset",
    "daemonset_count kube-system of-kube-proxy k8s-app=kube-proxy /dev/null",
    lines("cp-1 True", "w-1 False", "of-kube-proxy r1", ...proxyPods),
  ],
  [
    "shell/kube/disruption",
    "disruption_pods cp-1",
    lines(
      "default web owned emptyDir",
      "kube-system coredns-a stays",
      "kube-system kube-apiserver-cp-1 stays",
      "kube-system kube-proxy-a stays",
    ),
  ],
  ["shell/kube/evict", "evict_movable cp-1", lines(...moved)],
  ["shell/kube/evict", "evict_movable w-1", lines("UID default trusting", "-UID kube-system kube-proxy-b TIME")],
  [
    "shell/kube/explain",
    "explain_pods default -l app=stuck",
    lines('stuck: "no init image"', 'stuck: "no image"', 'stuck: "not ready"'),
  ],
  ["shell/kube/explain", "explain_serving_certificate cp-1", lines("", 'refused "no address"')],
  ["shell/membership/allowlist", "allowlist_read", allowlist],
];
