import { expect, onTestFinished, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll, Running } from "../../support/process";
import { stepText } from "../../support/shell/step";
import { hasVoters } from "../cluster/members";
import { shows } from "../interruptions/interrupt";
import { type Belongings, isSettled } from "../interruptions/settled";

const step = "'^bash /run/kubeadm-ha/control-plane-join/'";
/**
 * The longest time, in seconds, for which a dead machine may delay the next join: its etcd lock expires (30), its
 * learner is removed (10), and the next machine joins (45).
 */
const longestDelay = 30 + 10 + 45;

/** Two machines join, and one dies while it is an etcd learner. The tests restore the original set of nodes. */
export function guardsLearners(lab: Lab, belongings: Belongings): void {
  let controlPlanes: Any[];

  test("blocks node removals, and lets the next node join within 85 s if the learner's machine dies", async () => {
    controlPlanes = lab.configured.controlPlanes;
    const added = [lab.another("cp-4", 14), lab.another("cp-5", 15)];
    lab.configure({ machines: { controlPlanes: [...controlPlanes, ...added] } });
    const up = lab.start("up", "--yes", "--skip-preview");
    onTestFinished(() => up.crash());
    await Promise.all([
      // Nodes join one at a time. Pause cp-5, so that cp-4 gets the etcd lock first.
      poll("the join of cp-5 to be paused", 400, () => lab.on("cp-5", `pkill -STOP -f ${step}`)),
      poll("cp-4 to be a learner", 400, () => lab.on("cp-4", pauseAsLearner, { deadline: 300 })),
    ]);
    const { members } = await lab.etcd("cp-1", "member", "list");
    expect(members.filter(({ isLearner }: Any) => isLearner)).toHaveLength(1);

    expect(await leaveByHand(lab, "cp-3")).toMatch(
      /quorum needs 2, learners: 1 \(.*10\.\S+ is a learner that is responding|cp-4 is a learner that is responding/,
    );
    expect(await lab.on("cp-3", "ls /etc/kubernetes/manifests")).toContain("kube-apiserver.yaml");

    await lab.kill("cp-4");
    await lab.on("cp-5", `pkill -CONT -f ${step}`);
    const begun = Date.now();
    await poll("cp-5 to be a voter", 300, () => hasVoters(lab, ["cp-1", "cp-2", "cp-3", "cp-5"]));
    const seconds = (Date.now() - begun) / 1000;
    console.log(`a machine that died as a learner delayed the next join by ${Math.round(seconds)} s`);
    expect(seconds).toBeLessThan(longestDelay);
    const { status, output } = await up.ended;
    expect(status, output).not.toBe(0);
  });

  test("keeps quorum if a node is reset manually during a removal, and rejoins that node with --replace", async () => {
    lab.configure({ machines: { controlPlanes } });
    const up = lab.start("up", "--yes", "--skip-preview");
    onTestFinished(() => up.crash());
    await poll("the removal of cp-5 to start", 300, () => up.over || shows(/draining cp-5/)(lab, up));
    await lab.on("cp-2", "kubeadm reset --force", { deadline: 120 });
    const { output } = await up.ended;
    await lab.kubectl(["create", "configmap", "written-without-cp-2"]);
    await hasVoters(lab, ["cp-1", "cp-3"]);
    expect(output).toContain("cp-5 has left the cluster");

    await lab.up("--replace", await lab.urn("cp-2-join"));
    await isSettled(lab);
    await belongings.areThere(lab);
  });
}

/** Waits until etcd has started, then pauses the join script. The new member is not promoted and stays a learner. */
const pauseAsLearner = `until test -d /var/lib/etcd/member; do sleep 0.05; done; pkill -STOP -f ${step}`;

/** Runs leave.sh without Pulumi, and cancels the script when it starts waiting for etcd quorum. Returns its output. */
async function leaveByHand(lab: Lab, machine: string): Promise<string> {
  const ca = await lab.on(machine, "cat /etc/kubernetes/pki/ca.crt");
  const input = stepText("control-plane/leave.sh", { "pki/ca.crt": ca, "etcd-data-dir": "/var/lib/etcd\n" });
  // `timeout` forwards a signal to every process that leave.sh has started.
  const byHand = ["timeout", "200", "bash", "-s", "--", machine, "keep"];
  const exec = [lab.facts.engine, "exec", "-i", lab.container(machine)];
  const leave = new Running([...exec, ...byHand], { input, deadline: 240 });
  await poll(`${machine} to wait for etcd`, 220, () => {
    if (!leave.over) expect(leave.output).toContain(`still waiting for etcd to have quorum without ${machine}`);
  });
  expect(leave.over, leave.output).toBe(false);
  await lab.on(machine, `pkill -TERM -xf '${byHand.join(" ")}'`);
  const { status, output } = await leave.ended;
  expect(status, output).not.toBe(0);
  return output;
}
