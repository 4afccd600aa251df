import { runStep } from "./run-step";

/** A Node as the cluster has it before. */
export interface Found {
  /** Those that came from here; undefined where nothing did yet. */
  taints?: string;
  labels?: string;
  /** Whether it had begun to leave. */
  leaving?: boolean;
  there?: string[];
  id?: string;
}

/** One run of the script. */
export interface Run {
  /** The Nodes that there are, by name. */
  found?: Record<string, Found>;
  /** What they are to be: the file of each by path. */
  files?: Record<string, string>;
  ids?: string;
  /** The names of all workers that are to be. */
  workers?: string;
  /** The Nodes that are in a pool; those that are not found as well have nothing else. */
  inPools?: string;
  /** The pods of cluster DNS, one a line: its name, and whether it is ready as the API has it. */
  dns?: string;
  /** Lines of shell before the answers of kubectl, to which `$words` is what it is asked and `$there` a directory. */
  kubectl?: string;
  /** Lines of shell by which API servers answer, each at its own address. */
  curl?: string;
  /**
   * Whether the cluster answers at its endpoint.
   * @default true
   */
  answers?: boolean;
  /** Lines of shell by which etcd answers; without them control planes have no members. */
  etcdctl?: string;
  deadline?: number;
}

/** Runs the script with a kubectl that answers so; gives what it was told to change. */
export function settle(run: Run) {
  const {
    found = {},
    files = {},
    ids = "",
    workers = "",
    inPools = "",
    dns = "",
    kubectl = "",
    curl = "exit 1",
    answers = true,
    etcdctl,
    deadline,
  } = run;
  const note = (there: boolean) => (there ? "=" : "");
  const pooled = inPools.split(" ").filter(Boolean);
  const all: Record<string, Found> = { ...Object.fromEntries(pooled.map((name) => [name, {}])), ...found };
  const nodes = Object.entries(all).map(([name, { taints, leaving = false, there = [], id = "" }]) => {
    const pool = pooled.includes(name) ? "=general" : "";
    const notes = [note(taints !== undefined), note(leaving)];
    return [name, ...notes, there.map((taint) => `${taint},`).join(""), pool, "True", id].join("|");
  });
  const taints = Object.entries(found).map(([name, { there = [] }]) => [
    `taints-${name}`,
    there.map((taint) => `${taint.replace(/=[^:]*/, "")}\n`).join(""),
  ]);
  const settled = Object.entries(all).flatMap(([name, { taints, labels = "" }]) =>
    taints === undefined ? [] : [`${name}|${taints}|${labels}\n`],
  );
  const { read, ...ended } = runStep("membership/reconcile.sh", {
    args: [workers, "1"],
    input: { ...files, "provider-ids": ids, ...(etcdctl === undefined ? {} : { "etcd-data-dir": "/var/lib/etcd\n" }) },
    files: {
      dns,
      settled: settled.join(""),
      nodes: nodes.map((line) => `${line}\n`).join(""),
      ...Object.fromEntries(taints),
    },
    programs: {
      curl: `[ "\${*: -1}" != https://10.0.0.10:6443/readyz ] || exit ${answers ? 0 : 1}\n${curl}`,
      ...(etcdctl === undefined ? {} : { etcdctl }),
      kubectl: `words=\${*:4}
case $words in
  get\\ * | *" get "* | --for=condition=Ready\\ *) ;;
  *) echo "$words" | sed 's|[^ ]*/apply$|FILES|' >>$there/changed ;;
esac
${kubectl}
case $words in
  --for=condition=Ready\\ *) [ -s $there/dns ] && ! grep -qv ' True$' $there/dns ;;
  "get nodes -o"*) cat $there/nodes ;;
  "get node "*.spec.taints*) cat "$there/taints-$(cut -d' ' -f3 <<<"$words")" ;;
  "get node "*Ready*) echo True ;;
  "-n kube-system get configmap kubeadm-ha-nodes "*) ;;
  "-n kube-system get configmap kubeadm-ha-settled "*) cat $there/settled ;;
  "get pods --namespace kube-system "*) cat $there/dns ;;
  "get pods "*) echo "1 default web" ;;
  apply*) cat "\${@: -1}"/*.yaml >$there/applied ;;
esac`,
    },
    deadline,
  });
  return { ...ended, changed: read("changed").split("\n").filter(Boolean), applied: read("applied") };
}
