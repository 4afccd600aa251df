import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { own } from "../../../support/shell/own";
import { shell } from "../../../support/shell/shell";

const manifest = `spec:
  containers:
  - command:
    - etcd
    - --data-dir=/var/lib/etcd
    - '--experimental-x={"a": 1}'
    - --initial-cluster=cp-2=https://10.0.0.12:2380
  volumes:
  - hostPath:
      path: /var/lib/etcd
`;

/** What a library does on cp-2, whose manifest this is, where etcd lists these members. */
function joining(lines: string, members: string[], programs: Record<string, string> = {}) {
  const before = `LEARNER=$INPUT NODE_ETCD_DATA=$there/data MANIFESTS=$there
    sed -i "s|path: .*|path: $NODE_ETCD_DATA|" $INPUT/etcd.yaml`;
  return shell(`${before}\netcd_members() { cat $INPUT/list; }\n${lines}`, {
    libraries: ["control-plane/handover"],
    input: { "etcd.yaml": manifest, list: `${members.join("\n")}\n` },
    programs,
  });
}

const cp1 = "a1|started|cp-1|https://10.0.0.11:2380|https://10.0.0.11:2379|false";
const cp2 = "b2|unstarted||https://10.0.0.12:2380||true";
const cp3 = "c3|started|cp-3|https://10.0.0.13:2380|https://10.0.0.13:2379|false";
const url = "https://10.0.0.12:2380";

describe("the member of etcd of a control plane that joins", () => {
  test("is to start among the members that there are, itself by its name", () => {
    const { stdout, stderr } = joining(`learner_name_members cp-2 ${url}; cat $INPUT/etcd.yaml`, [cp3, cp1, cp2]);
    const cluster = "cp-1=https://10.0.0.11:2380,cp-2=https://10.0.0.12:2380,cp-3=https://10.0.0.13:2380";
    expect(stdout.replace(/path: .*/, "path: /var/lib/etcd"), stderr).toBe(
      manifest.replace(/--initial-cluster=.*/, `--initial-cluster=${cluster}\n    - --initial-cluster-state=existing`),
    );
  });

  const first = `printf '#!/bin/sh\\necho "$@" >%s/flags; exec sleep 60' "$there" >$WORK/etcd; chmod +x $WORK/etcd`;
  // It has no data at first.
  const curl = `echo asked >>$there/asked
    echo "etcd_server_proposals_applied_total $([ "$(wc -l <$there/asked)" -lt 3 ] && echo 0 || echo 435)"`;

  test("gets its data in a first start, which ends then", () => {
    const ended = joining(
      `${first}; learner_fill cp-2; kill -0 $! 2>/dev/null || echo ended; stat -c %a $there/data`,
      [],
      {
        curl,
      },
    );
    expect(ended.stdout, ended.stderr).toBe("ended\n700\n");
    expect(ended.read("asked")).toBe("asked\n".repeat(3));
    // A flag that YAML quotes is left out; the metrics are where they are looked for.
    expect(ended.read("flags").trim().split(" ")).toEqual([
      "--data-dir=/var/lib/etcd",
      "--initial-cluster=cp-2=https://10.0.0.12:2380",
      "--listen-metrics-urls=http://127.0.0.1:2381",
    ]);
  });

  test.each([
    ["that has no such program", ""],
    ["on which that does not run", `printf '#!/bin/sh\\nexit 1' >$WORK/etcd; chmod +x $WORK/etcd;`],
  ])("gets them from the kubelet's on a machine %s", (_, program) => {
    expect(joining(`${program} learner_fill cp-2`, [], { curl: "exit 7" })).toMatchObject({ status: 0, stderr: "" });
  });

  const etcdctl = "echo $* >>$there/calls";
  test.each([
    ["gets its vote once it serves", [cp1, cp2], "exit 0", 0, "member promote b2"],
    ["gets none before", [cp1, cp2], "exit 7", 1, undefined],
    ["has it", [cp1, cp2.replace("|true", "|false")], "exit 7", 0, undefined],
    ["is one no more that others have removed", [cp1], "exit 0", 1, undefined],
  ])("%s", (_, members, curl, status, calls) => {
    const ended = joining(`learner_has_vote ${url}`, members, { curl, etcdctl });
    expect(ended.status, ended.stderr).toBe(status);
    expect(ended.read("calls").match(/member promote .*/)?.[0]).toBe(calls);
  });

  test.each([
    ["Error: etcdserver: unhealthy cluster", 1],
    ["Error: etcdserver: Peer URLs already exists", 0],
  ])("that is refused with '%s' ends with status %d", (error, status) => {
    const ended = joining(`learner_add cp-2 ${url}`, [], { etcdctl: `echo "${error}" >&2; exit 1` });
    expect(ended).toMatchObject({ status, stdout: `${error}\n` });
  });
});

describe("kubeadm, and what is done beside it", () => {
  /** What comes of a join where these are kubeadm, and what has etcd join. */
  const run = (kubeadm: string, etcd: string) =>
    joining(
      `${own("control-plane/join.sh", "kubeadm_join")}
       ${own("control-plane/join.sh", "run_kubeadm")}
       learner_join() { ${etcd}; }
       HANDOVER_FAILED=$there/failed
       run_kubeadm cp-2 10.0.0.12`,
      [],
      { kubeadm },
    );

  test("end together where etcd cannot join, which is all that is said", () => {
    const waits = `touch $there/began; exec sleep 60`;
    const ended = run(waits, 'poll 5 "kubeadm" test -e $there/began; fail "etcd takes none"');
    expect(ended).toMatchObject({ status: 1, stderr: "kubeadm join on cp-2\nerror: etcd takes none\n" });
  });

  test("end together where kubeadm fails, and it is said where to look", () => {
    const { status, stderr } = run("echo no route >&2; exit 3", "exec sleep 60");
    expect(status).toBe(1);
    expect(stderr).toMatch(
      /^kubeadm_join {2}ended with status 3; the end of .*join\.log:$[\s\S]*^ {2}\| no route\nerror: kubeadm join failed on cp-2\n/m,
    );
  });
});

test("a member is not removed while another machine's learner is in flight; the learner itself is", () => {
  const removal = (id: string, members: string[]) =>
    shell(
      `etcd_members() { cat $INPUT/list; }
       etcd_ctl() { echo "$*" >>$there/calls; }
       etcd_try_remove ${id}`,
      { libraries: ["shell/etcd/lock"], input: { list: `${members.join("\n")}\n` } },
    );
  const refused = removal("c3", [cp1, cp2, cp3]);
  expect(refused.status).toBe(1);
  expect(refused.stdout).toContain("the learner https://10.0.0.12:2380 has not answered for 0 s");
  expect(existsSync(join(refused.there, "calls"))).toBe(false);
  for (const [id, members] of [
    ["c3", [cp1, cp3]],
    ["b2", [cp1, cp2, cp3]],
  ] as const) {
    const { status, there } = removal(id, [...members]);
    expect(status).toBe(0);
    expect(readFileSync(join(there, "calls"), "utf8")).toBe(`member remove ${id}\n`);
  }
});
