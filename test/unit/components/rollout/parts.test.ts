import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

/** Runs a node update with two fake components, `one` and `two`, whose functions only print that they were called. */
const rollOut = (lines: string) =>
  shell(
    `guard() { echo guard; touch "$UPGRADE_EMPTIED"; }
     upgrade_uncordon() { echo uncordoned; }
     for part in one two; do
       eval "\${part}_name() { echo part $part; }
             \${part}_render() { echo $part render; }
             \${part}_differs() { echo what; }
             \${part}_apply() { echo $part apply; }
             \${part}_log() { echo last log line; }
             \${part}_undo() { echo $part undo; }"
     done
     rollback_drop() { echo verified; }
     ${lines}
     rollout_run cp-1 10.0.0.1 one two`,
    { libraries: ["rollout/rollout"] },
  );

test("applies the parts that differ in order, after the guard", () => {
  const { status, stdout } = rollOut("");
  expect(status).toBe(0);
  expect(stdout).toBe("one render\ntwo render\nguard\none apply\ntwo apply\n");
});

test("skips the guard if no part differs", () => {
  const { status, stdout } = rollOut("one_differs() { return 1; }; two_differs() { return 1; }");
  expect({ status, stdout }).toEqual({ status: 0, stdout: "one render\ntwo render\n" });
});

test("fails before any comparison or change if a part cannot be rendered", () => {
  const { status, stdout, stderr } = rollOut('two_render() { fail "kubeadm refuses it"; }');
  expect({ status, stdout }).toEqual({ status: 1, stdout: "one render\n" });
  expect(stderr).toContain("error: kubeadm refuses it");
});

test("changes nothing if the guard fails", () => {
  const { status, stdout } = rollOut('guard() { fail "no"; }');
  expect({ status, stdout }).toEqual({ status: 1, stdout: "one render\ntwo render\n" });
});

test("rolls back a failed part and the parts before it, and reports the failed part's log", () => {
  const { status, stdout, stderr } = rollOut("two_apply() { echo two apply; false; echo and on; }");
  expect(status).toBe(1);
  expect(stdout).toBe(
    "one render\ntwo render\nguard\none apply\ntwo apply\ntwo undo\none undo\nverified\nuncordoned\n",
  );
  expect(stderr).toMatch(/^error: part two on cp-1 .*not become healthy.*: last log line$/m);
  expect(stderr).toMatch(/cp-1 was rolled back .*remaining nodes were not changed/);
});

test("keeps the kubelet's label, taint and provider ID flags, so that changing them restarts no kubelet", () => {
  const { stdout } = shell(
    `args() { echo KUBELET_KUBEADM_ARGS='"'"$*"'"'; }
     args --node-ip=10.0.0.1 --node-labels=a=new --provider-id=x --v=2 >wanted.env
     args --register-with-taints=t=:NoSchedule --node-ip=10.0.0.1 --node-labels=a=old --v=1 >current.env
     kubelet_keep_registration wanted.env current.env
     cat wanted.env
     args --node-ip=10.0.0.1 >bare.env
     kubelet_keep_registration wanted.env bare.env
     cat wanted.env`,
    { libraries: ["rollout/kubelet"], before: 'cd "$WORK"' },
  );
  expect(stdout).toBe(
    'KUBELET_KUBEADM_ARGS="--node-ip=10.0.0.1 --v=2 --node-labels=a=old --register-with-taints=t=:NoSchedule"\n' +
      'KUBELET_KUBEADM_ARGS="--node-ip=10.0.0.1 --v=2"\n',
  );
});
