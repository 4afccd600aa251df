import { runStep } from "./run-step";

/** The state of a Node before reconcile.sh runs. */
export interface Found {
  /** The taints that kubeadm-ha manages. Undefined if the Node has never been reconciled. */
  taints?: string;
  labels?: string;
  /** Whether the Node's removal has started. */
  leaving?: boolean;
  there?: string[];
  id?: string;
}

/** The inputs and the cluster state for one run of reconcile.sh. */
export interface Run {
  /** The existing Nodes, by name. */
  found?: Record<string, Found>;
  /** The desired state: the content of each Node's input files, by path. */
  files?: Record<string, string>;
  ids?: string;
  /** The names of all configured workers. */
  workers?: string;
  /** The names of the Nodes that belong to a worker pool, separated by spaces. They need not be in `found`. */
  inPools?: string;
  /**
   * Bash code that the fake kubectl runs first. `$words` holds the arguments, and `$there` is the sandbox directory.
   */
  kubectl?: string;
  /** Bash code for the fake curl, which answers the requests that go directly to an API server. */
  curl?: string;
  /**
   * Whether the API responds at the cluster endpoint.
   * @default true
   */
  answers?: boolean;
  /** Bash code for the fake etcdctl. If it is omitted, the control-plane nodes run no etcd members. */
  etcdctl?: string;
  deadline?: number;
}

/** Runs reconcile.sh with fake binaries, and returns the kubectl commands that would change the cluster. */
export function settle(run: Run) {
  const {
    found = {},
    files = {},
    ids = "",
    workers = "",
    inPools = "",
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
    args: [workers],
    input: {
      ...files,
      "drain-timeout": "1",
      "provider-ids": ids,
      ...(etcdctl === undefined ? {} : { "etcd-data-dir": "/var/lib/etcd\n" }),
    },
    files: {
      settled: settled.join(""),
      nodes: nodes.map((line) => `${line}\n`).join(""),
      ...Object.fromEntries(taints),
    },
    programs: {
      // Skips the wait for a missing Node.
      sleep: '[ "$1" = 2 ] || exec /bin/sleep "$1"',
      curl: `[ "\${*: -1}" != https://10.0.0.10:6443/readyz ] || exit ${answers ? 0 : 1}\n${curl}`,
      ...(etcdctl === undefined ? {} : { etcdctl }),
      kubectl: `words=\${*:4}
case $words in
  get\\ * | *" get "* | --for=condition=Ready\\ *) ;;
  *) echo "$words" | sed 's|[^ ]*/apply$|FILES|' >>$there/changed ;;
esac
${kubectl}
case $words in
  "get nodes -o"*) cat $there/nodes ;;
  "get node "*.spec.taints*) cat "$there/taints-$(cut -d' ' -f3 <<<"$words")" ;;
  "get node "*Ready*) echo True ;;
  "-n kube-system get configmap kubeadm-ha-nodes "*) ;;
  "-n kube-system get configmap kubeadm-ha-settled "*) cat $there/settled ;;
  "get pods "*"{{.uid}}"*) node=\${words#*spec.nodeName=}; [ -e "$there/evicted-\${node%%,*}" ] || echo "1 default on-\${node%%,*}" ;;
  "create --raw "*) touch "$there/evicted-$(sed 's|.*/on-||; s|/.*||' <<<"$words")" ;;
  apply*) cat "\${@: -1}"/*.yaml >$there/applied ;;
esac`,
    },
    deadline,
  });
  return { ...ended, changed: read("changed").split("\n").filter(Boolean), applied: read("applied") };
}
