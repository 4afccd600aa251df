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

/** A fake etcdctl that lists the members in the input file `list`, and records all other calls. */
const etcdctl = `[[ $* != *" member list "* ]] || exec cat $there/input/list; echo "\${*:7}" >>$there/calls`;

/** Runs bash `lines` with control-plane/handover.sh loaded, as the joining node cp-2. `members` lists etcd members. */
function joining(lines: string, members: string[], programs: Record<string, string> = {}) {
  const before = `LEARNER=$INPUT NODE_ETCD_DATA=$there/data MANIFESTS=$there
    sed -i "s|path: .*|path: $NODE_ETCD_DATA|" $INPUT/etcd.yaml`;
  return shell(`${before}\n${lines}`, {
    libraries: ["control-plane/handover", "control-plane/learner", "shell/etcd/lock"],
    input: { "etcd.yaml": manifest, list: `${members.join("\n")}\n`, "kubeadm.yaml": "", record: "" },
    programs: { etcdctl, kubectl: "exit 1", curl: "exit 7", ctr: "exit 1", ...programs },
  });
}

const cp1 = "a1, started, cp-1, https://10.0.0.11:2380, https://10.0.0.11:2379, false";
const cp2 = "b2, unstarted, , https://10.0.0.12:2380, , true";
const cp3 = "c3, started, cp-3, https://10.0.0.13:2380, https://10.0.0.13:2379, false";
const url = "https://10.0.0.12:2380";

describe("the etcd member of a joining control-plane node", () => {
  test("gets an --initial-cluster with all current members, including its own name", () => {
    const { stdout, stderr } = joining(`learner_name_members cp-2 ${url}; cat $INPUT/etcd.yaml`, [cp3, cp1, cp2]);
    const cluster = "cp-1=https://10.0.0.11:2380,cp-2=https://10.0.0.12:2380,cp-3=https://10.0.0.13:2380";
    expect(stdout.replace(/path: .*/, "path: /var/lib/etcd"), stderr).toBe(
      manifest.replace(/--initial-cluster=.*/, `--initial-cluster=${cluster}\n    - --initial-cluster-state=existing`),
    );
  });

  const fakeEtcd = `printf '#!/bin/sh\\necho "$@" >%s/flags; exec sleep 60' "$there" >$WORK/etcd; chmod +x $WORK/etcd`;
  // A fake curl for etcd's metrics. It reports 0 applied proposals until the third request.
  const curl = `echo asked >>$there/asked
    echo "etcd_server_proposals_applied_total $([ "$(wc -l <$there/asked)" -lt 3 ] && echo 0 || echo 435)"`;

  test("receives its data in a first start, and is then stopped", () => {
    const result = joining(
      `${fakeEtcd}; learner_fill cp-2; kill -0 $! 2>/dev/null || echo ended; stat -c %a $there/data`,
      [],
      {
        curl,
      },
    );
    expect(result.stdout, result.stderr).toBe("ended\n700\n");
    expect(result.read("asked")).toBe("asked\n".repeat(3));
    // etcd starts without the flag that is quoted in the manifest, and with a metrics URL that the script can poll.
    expect(result.read("flags").trim().split(" ")).toEqual([
      "--data-dir=/var/lib/etcd",
      "--initial-cluster=cp-2=https://10.0.0.12:2380",
      "--listen-metrics-urls=http://127.0.0.1:2381",
    ]);
  });

  test.each([
    ["is missing", ""],
    ["fails to start", `printf '#!/bin/sh\\nexit 1' >$WORK/etcd; chmod +x $WORK/etcd;`],
  ])("skips the first start without an error if the etcd binary %s", (_, program) => {
    expect(joining(`${program} learner_fill cp-2`, [], { curl: "exit 7" })).toMatchObject({ status: 0, stderr: "" });
  });

  test.each([
    ["is promoted once it serves clients", [cp1, cp2], "exit 0", 0, "member promote b2"],
    ["is not promoted before it serves clients", [cp1, cp2], "exit 7", 1, undefined],
    [
      "is not promoted again if it is already a voting member",
      [cp1, cp2.replace("true", "false")],
      "exit 7",
      0,
      undefined,
    ],
    ["fails the promotion if it was removed from the member list", [cp1], "exit 0", 1, undefined],
  ])("%s", (_, members, curl, status, calls) => {
    const result = joining(`learner_has_vote ${url}`, members, { curl });
    expect(result.status, result.stderr).toBe(status);
    expect(result.read("calls").match(/member promote .*/)?.[0]).toBe(calls);
  });

  test.each([
    ["Error: etcdserver: unhealthy cluster", 1],
    ["Error: etcdserver: Peer URLs already exists", 0],
  ])("is added by learner_add, which handles '%s' with exit status %d", (error, status) => {
    const result = joining(`learner_add cp-2 ${url}`, [], { etcdctl: `echo "${error}" >&2; exit 1` });
    expect(result).toMatchObject({ status, stdout: `${error}\n` });
  });
});

describe("running kubeadm join and the etcd join in parallel", () => {
  /**
   * Runs run_kubeadm. `join` is the bash code for `kubeadm join`. etcd rejects the learner, and the clock runs only
   * after kubeadm has written its manifests.
   */
  const run = (join: string) =>
    joining(
      `${own("control-plane/join.sh", "kubeadm_join")}
       ${own("control-plane/join.sh", "run_kubeadm")}
       sleep() { [ ! -e $MANIFESTS/kube-apiserver.yaml ] || SECONDS=$((SECONDS + 120)); command sleep 0.05; }
       run_kubeadm cp-2 10.0.0.12`,
      [],
      { kubeadm: `[ "$1" = join ] || exit 0; ${join}`, etcdctl: "echo 'Error: too many learners' >&2; exit 1" },
    );

  test("stops kubeadm and reports only the etcd error if the etcd join fails", () => {
    const result = run("touch $there/kube-apiserver.yaml; exec sleep 60");
    expect(result.status).toBe(1);
    expect(result.stderr).toMatch(/^.*kubeadm join on cp-2\nerror: .*add cp-2 as a learner.*too many learners\n$/);
  });

  test("stops the etcd join and shows the end of the log if kubeadm fails", () => {
    const { status, stderr } = run("echo no route >&2; exit 3");
    expect(status).toBe(1);
    expect(stderr).toMatch(/^kubeadm_join .*status 3;.*join\.log:$[\s\S]*^ {2}\| no route\n/m);
    expect(stderr.match(/^error: .*/gm)).toEqual(["error: kubeadm join failed on cp-2"]);
  });
});

test("a joining learner blocks the removal of other members, but can itself be removed", () => {
  const removal = (id: string, members: string[]) => joining(`etcd_try_remove ${id}`, members);
  const refused = removal("c3", [cp1, cp2, cp3]);
  expect(refused.status).toBe(1);
  expect(refused.stdout).toMatch(/learner https:\/\/10\.0\.0\.12:2380 .*not responded for 0 s/);
  expect(refused.read("calls")).toBe("");
  for (const [id, members] of [
    ["c3", [cp1, cp3]],
    ["b2", [cp1, cp2, cp3]],
  ] as const) {
    const { status, read } = removal(id, [...members]);
    expect(status).toBe(0);
    expect(read("calls")).toBe(`member remove ${id}\n`);
  }
});
