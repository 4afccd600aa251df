// `kubeadm-ha restore --survivor`: restarts etcd with one member, after the majority is lost.

import type { ListedMachine } from "../../components/remote/inventory";
import { dataDeadline } from "../../components/remote/step-kinds";
import { docs } from "../../components/util/manual";
import { joinNames } from "../../components/util/text";
import { type EtcdFacts, isReachable } from "../lib/health/facts";
import { collectFacts } from "../lib/health/machines";
import { columns, say } from "../lib/output";
import { confirm, isTerminal } from "../lib/prompt";
import { runOrThrow } from "../lib/ssh/run-step";
import { requireSurvivor } from "./members";
import { tryPhase } from "./phases";

export async function recoverFromSurvivor(members: ListedMachine[], name: string, yes = false): Promise<number> {
  const survivor = members.find((machine) => machine.name === name);
  if (survivor === undefined)
    throw new Error(`"${name}" does not run an etcd member; expected one of: ${joinNames(members)}`);
  await requireSurvivor(survivor, members);
  await requireLostQuorum(members, name);
  await showRevisions(members, survivor);
  // Scripts for earlier releases do not pass --yes.
  if (!yes && isTerminal()) {
    if (!(await confirm(`Remove all etcd members except ${name}? Writes that ${name} has not received are lost.`)))
      throw new Error("the recovery was not confirmed; nothing was changed");
    // The other members may have come back while the question was open.
    await requireLostQuorum(members, name);
  }
  say(`restarting etcd with ${name} as its only member`);
  await runOrThrow([survivor], { kind: "survive", deadline: dataDeadline, verbose: true });
  say(`etcd is recovered; now replace the other machines with 'pulumi up' (see ${docs}/recovery.md)`);
  return 0;
}

async function showRevisions(members: ListedMachine[], survivor: ListedMachine): Promise<void> {
  const answers = await tryPhase(members, "revision");
  const revisions = answers.map(({ status, stdout }) =>
    status === 255 ? "unreachable" : (/^\d+$/m.exec(stdout)?.[0] ?? "unknown"),
  );
  say(columns([["MEMBER", "REVISION"], ...members.map(({ name }, i) => [name, revisions[i]])]).join("\n"));
  const own = Number(revisions[members.indexOf(survivor)]);
  const newer = members.filter((_, i) => Number(revisions[i]) > own);
  if (newer.length > 0)
    say(
      `warning: ${survivor.name} has older data than ${joinNames(newer)}; the highest revision loses the fewest writes`,
    );
}

/** Fails if etcd still has quorum. The other members may have newer data, which the recovery would discard. */
async function requireLostQuorum(members: ListedMachine[], survivor: string): Promise<void> {
  const found = await collectFacts(members);
  const etcdOf = ({ name }: ListedMachine): EtcdFacts | undefined => {
    const facts = found[name];
    return isReachable(facts) ? facts.etcd : undefined;
  };
  // After an interrupted recovery, the survivor can already be the only member, and therefore its own leader.
  const checked = members.filter((machine) => machine.name !== survivor || etcdOf(machine)?.members.length !== 1);
  const healthy = checked.filter((machine) => etcdOf(machine)?.healthy);
  if (healthy.length > 0)
    throw new Error(
      `etcd still has quorum (healthy members: ${joinNames(healthy)}); replace the lost machines with 'pulumi up' ` +
        "instead; nothing was changed",
    );
  // An overloaded member fails its health check even with quorum. A leader without quorum steps down within seconds.
  const withLeader = checked.filter((machine) => (etcdOf(machine)?.leader ?? "0") !== "0");
  if (withLeader.length > 0)
    throw new Error(
      `etcd still has a leader according to ${joinNames(withLeader)}, so it may only be overloaded; run ` +
        "'kubeadm-ha status', and power off any machine that is permanently broken; nothing was changed",
    );
}
