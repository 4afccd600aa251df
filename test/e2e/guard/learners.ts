import { expect, onTestFinished, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll, Running } from "../../support/process";
import { stepText } from "../../support/shell/step";
import { hasVoters } from "../cluster/members";
import { shows } from "../interruptions/interrupt";
import { type Belongings, isSettled } from "../interruptions/settled";

const step = "'^bash /run/kubeadm-ha/control-plane-join/'";
/** Seconds that a machine which died keeps its turn, that its learner has to answer, and that the next one takes. */
const kept = 30 + 10 + 45;

/** Machines that join, and one of them dies while etcd has it as a learner. In the end the cluster is as before. */
export function guardsLearners(lab: Lab, belongings: Belongings): void {
  let controlPlanes: Any[];

  test("nobody leaves; where its machine dies, the others join within a minute or so", async () => {
    controlPlanes = lab.configured.controlPlanes;
    const come = [lab.another("cp-4", 14), lab.another("cp-5", 15)];
    lab.configure({ machines: { controlPlanes: [...controlPlanes, ...come] } });
    const up = lab.start("up", "--yes", "--skip-preview");
    onTestFinished(() => up.crash());
    await Promise.all([
      // They join in turns, and this one is not to have the first.
      poll("cp-5 to wait with its join", 400, () => lab.on("cp-5", `pkill -STOP -f ${step}`)),
      poll("cp-4 to be a learner", 400, () => lab.on("cp-4", learning, { deadline: 300 })),
    ]);
    const { members } = await lab.etcd("cp-1", "member", "list");
    expect(members.filter(({ isLearner }: Any) => isLearner)).toHaveLength(1);

    expect(await leaveByHand(lab, "cp-3")).toMatch(
      /2 needed, 1 learners in flight \(.*10\.\S+ is a learner that answers|cp-4 is a learner that answers/,
    );
    expect(await lab.on("cp-3", "ls /etc/kubernetes/manifests")).toContain("kube-apiserver.yaml");

    await lab.kill("cp-4");
    await lab.on("cp-5", `pkill -CONT -f ${step}`);
    const begun = Date.now();
    await poll("cp-5 to be a voter", 300, () => hasVoters(lab, ["cp-1", "cp-2", "cp-3", "cp-5"]));
    const seconds = (Date.now() - begun) / 1000;
    console.log(`a machine that died as a learner held another one up for ${Math.round(seconds)} s`);
    expect(seconds).toBeLessThan(kept);
    const { status, output } = await up.ended;
    expect(status, output).not.toBe(0);
  });

  test("a machine that is reset by hand during a leave costs no quorum, and joins again when it is asked to", async () => {
    lab.configure({ machines: { controlPlanes } });
    const up = lab.start("up", "--yes", "--skip-preview");
    onTestFinished(() => up.crash());
    await poll("cp-5 to leave", 300, () => up.over || shows(/draining cp-5/)(lab, up));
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

/** Ends when etcd has begun on a machine, and whoever gives it its vote is not to go on there: it stays a learner. */
const learning = `until test -d /var/lib/etcd/member; do sleep 0.05; done; pkill -STOP -f ${step}`;

/** A person has a control plane leave, and gives up once it says that it waits for etcd; gives what the step said. */
async function leaveByHand(lab: Lab, machine: string): Promise<string> {
  const ca = await lab.on(machine, "cat /etc/kubernetes/pki/ca.crt");
  const input = stepText("control-plane/leave.sh", { "pki/ca.crt": ca, "etcd-data-dir": "/var/lib/etcd\n" });
  // It hands a signal on to all that the step has started.
  const byHand = ["timeout", "200", "bash", "-s", "--", machine, "keep"];
  const exec = [lab.facts.engine, "exec", "-i", lab.container(machine)];
  const leave = new Running([...exec, ...byHand], { input, deadline: 240 });
  await poll(`${machine} to wait for etcd`, 220, () => {
    if (!leave.over) expect(leave.output).toContain("still waiting for an etcd that can spare");
  });
  expect(leave.over, leave.output).toBe(false);
  await lab.on(machine, `pkill -TERM -xf '${byHand.join(" ")}'`);
  const { status, output } = await leave.ended;
  expect(status, output).not.toBe(0);
  return output;
}
