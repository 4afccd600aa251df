import { describe, expect, test } from "vitest";
import { type Member, memberLine, members } from "../../../support/shell/leaver";
import { type Run, settle } from "../../../support/shell/membership";
import { runStep } from "../../../support/shell/run-step";

/** Fakes a cluster in which cp-2 was removed from the node allowlist (cp-1, cp-3). `list` has the etcd members. */
function cluster({ former = "cp-2", nodes = "cp-1 cp-2 cp-3", list = members, ...more }: Partial<Straggling>): Run {
  return {
    kubectl: `case $words in
      "-n kube-system get configmap kubeadm-ha-nodes "*) printf '%s\\n' 'cp-1 10.0.0.11' 'cp-3 10.0.0.13' '' -- ${former}; exit ;;
      "get nodes -l "*) printf '%s True {"node-role.kubernetes.io/control-plane":""}\\n' ${nodes}; exit ;;
      "get node "*" -o name") [[ " ${nodes} " != *" $6 "* ]] || echo node/$6; exit ;;
      "get node cp-2 "*Ready*) echo Unknown; exit ;;
    esac`,
    etcdctl: `case $* in
      *" member list "*)
        printf '%s' '${list.map(memberLine).join("")}' | grep -vf <(sed 's/^/^/' $there/removed 2>/dev/null) ;;
      *" endpoint health"*) [[ $1 != *10.0.0.12* ]] ;;
      *" endpoint status "*) echo '"Leader" : 161' ;;
      *" member remove "*) echo "\${*: -1}" >>$there/removed; echo "etcd removes \${*: -1}" >>$there/changed ;;
      *" lock "*) echo key; echo "etcd is locked" >>$there/changed; exec sleep 30 ;;
    esac`,
    ...more,
  };
}
interface Straggling extends Run {
  former: string;
  nodes: string;
  list: Member[];
}

const nodeDeleted = (name: string) => [
  `delete node ${name} --ignore-not-found --wait=false`,
  `-n kube-node-lease delete lease ${name} --ignore-not-found`,
  `-n kube-system delete lease --ignore-not-found -l apiserver.kubernetes.io/identity=kube-apiserver,kubernetes.io/hostname in (${name})`,
];
const marked = ["annotate node cp-2 --overwrite kubeadm-ha/leaving=true", "cordon cp-2"];

describe("a previously listed control-plane node that did not remove itself", () => {
  test("is removed: first its etcd member under the lock, then its Node and its leases", () => {
    const { status, stderr, changed } = settle(cluster({}));
    expect({ status, changed }, stderr).toEqual({
      status: 0,
      changed: [...marked, "etcd is locked", "etcd removes b2", ...nodeDeleted("cp-2")],
    });
    expect(stderr).toMatch(/removing cp-2 .*did not remove itself/);
    expect(stderr).toContain("cp-2 was removed");
  });

  test("is removed if only its etcd member or only its Node remains", () => {
    const member = settle(cluster({ nodes: "cp-1 cp-3" }));
    expect(member.changed).toEqual(["etcd is locked", "etcd removes b2", ...nodeDeleted("cp-2")]);
    const node = settle(cluster({ list: [members[0], members[2]] }));
    expect(node.changed).toEqual([...marked, ...nodeDeleted("cp-2")]);
  });

  test("is kept, with an error, if only one voting member would remain", () => {
    const list = [members[1], members[0]];
    const { status, stderr, changed } = settle(cluster({ list, deadline: 3 }));
    expect({ status, changed }).toEqual({ status: 1, changed: [] });
    expect(stderr).toMatch(/at least 2 voting members .*one machine at a time/);
  });

  test("is removed without etcd requests if etcd is external", () => {
    const { status, changed } = settle({ ...cluster({}), etcdctl: undefined });
    expect({ status, changed }).toEqual({ status: 0, changed: [...marked, ...nodeDeleted("cp-2")] });
  });
});

describe("no control-plane node is removed", () => {
  test.each<[string, Partial<Straggling>]>([
    ["if no machine was previously listed", { former: "" }],
    ["if the unlisted node was never on the allowlist", { former: "cp-9" }],
    ["if the previously listed machine is a worker that is already gone", { former: "worker-1" }],
    ["if a previously listed name matches only as a prefix or as a pattern", { former: "cp cp-22 cp.2" }],
  ])("%s", (_, straggling) => {
    expect(settle(cluster(straggling))).toMatchObject({ status: 0, changed: [] });
  });

  test("if the local etcd member is unhealthy; the step passes to the next machine", () => {
    const { status, changed } = settle({ ...cluster({}), etcdctl: "exit 1" });
    expect({ status, changed }).toEqual({ status: 75, changed: [] });
  });

  test("if the Nodes cannot be listed; the step fails", () => {
    const run = cluster({ deadline: 2 });
    const kubectl = `case $words in "get nodes -l"*) exit 1 ;; esac\n${run.kubectl}`;
    const { status, stderr, changed } = settle({ ...run, kubectl });
    expect({ status, changed }).toEqual({ status: 1, changed: [] });
    expect(stderr).toMatch(/error: waited .*'kubectl get nodes -l'/);
  });

  test("if the etcd members cannot be listed; the step fails", () => {
    const run = cluster({ nodes: "cp-1 cp-3", deadline: 2 });
    const etcdctl = `[[ $* != *" member list "* ]] || exit 1\n${run.etcdctl}`;
    const { status, stderr, changed } = settle({ ...run, etcdctl });
    expect({ status, changed }).toEqual({ status: 1, changed: [] });
    expect(stderr).toMatch(/error: waited .*etcd learner/);
  });

  test("if the allowlist cannot be read; the step fails", () => {
    const run = cluster({ deadline: 2 });
    const kubectl = `case $words in *configmap*) exit 1 ;; esac\n${run.kubectl}`;
    const { status, stderr, changed } = settle({ ...run, kubectl });
    expect({ status, changed }).toEqual({ status: 1, changed: [] });
    expect(stderr).toMatch(/error: waited .*allowlist/);
  });
});

describe("write-allowlist.sh", () => {
  const nodes = (names: string[]) => names.map((name) => `${name} 10.0.0.1 DNS:${name}.example.com\n`).join("");
  /**
   * Runs write-allowlist.sh for the nodes `names`. `old` has the nodes in the existing allowlist ConfigMap, if any, and
   * `former` has the nodes that the ConfigMap lists as removed.
   */
  function writeAllowlist(names: string[], old?: string[], former: string[] = []) {
    const answer = old ? `${nodes(old)}\n--\n${former.map((name) => `${name}\n`).join("")}` : "";
    const { read, ...ended } = runStep("membership/write-allowlist.sh", {
      args: [names.join(",")],
      input: { nodes: nodes(names) },
      files: { answer },
      programs: {
        kubectl: `case $* in
          *" get configmap "*) cat $there/answer ;;
          *" create configmap "*) for word; do case $word in
            --from-file=*/nodes) cat "\${word#*=}" >$there/nodes ;; --from-file=*/former) cat "\${word#*=}" >$there/former ;;
          esac; done ;;
        esac`,
      },
    });
    return { ...ended, nodes: read("nodes"), former: read("former").split("\n").filter(Boolean) };
  }

  test("adds the machines that are no longer listed to the former machines", () => {
    expect(writeAllowlist(["cp-1", "cp-3"], ["cp-1", "cp-2", "cp-3"], ["cp-0"])).toMatchObject({
      status: 0,
      nodes: nodes(["cp-1", "cp-3"]),
      former: ["cp-0", "cp-2"],
    });
  });

  test("removes a machine from the former machines if it is listed again", () => {
    expect(writeAllowlist(["cp-1", "cp-2"], ["cp-1"], ["cp-2", "cp-3"]).former).toEqual(["cp-3"]);
    expect(writeAllowlist(["cp-1"], ["cp-1"], ["cp-1"]).former).toEqual([]);
  });

  test("distinguishes names that have a common prefix", () => {
    expect(writeAllowlist(["cp-1", "cp-11"], ["cp-1", "cp-11", "cp-111"], ["cp.1"]).former).toEqual(["cp-111", "cp.1"]);
  });

  test("records no former machines at first, and keeps them when it writes the same list again", () => {
    expect(writeAllowlist(["cp-1"]).former).toEqual([]);
    expect(writeAllowlist(["cp-1"], ["cp-1"], ["cp-2"]).former).toEqual(["cp-2"]);
  });

  test("does not overwrite an allowlist that it cannot read", () => {
    const { status, read } = runStep("membership/write-allowlist.sh", {
      args: ["cp-1"],
      input: { nodes: nodes(["cp-1"]) },
      programs: { kubectl: 'case $* in *" get configmap "*) exit 1 ;; *apply*) echo yes >$there/applied ;; esac' },
      deadline: 2,
    });
    expect({ status, applied: read("applied") }).toEqual({ status: 1, applied: "" });
  });
});
