// Losses that a replacement alone cannot repair. Each command also follows its procedure in docs/recovery.md.
import { type Command, pick } from "../../support/sequences/sequence";
import { hasKeysOf, restore } from "./backups";
import { replace } from "./edits";
import { damageData, startFault } from "./faults";
import type { World } from "./world";

async function giveUp(world: World, machines: string[]): Promise<void> {
  for (const [i, name] of machines.entries())
    await world.project.run(`pulumi config set --path 'giveUp[${i}]' '${name} ${world.address(name)}'`);
}

async function replaceLost(world: World): Promise<void> {
  while (world.faulty !== undefined) await replace(world, 0);
  await world.update(true);
  await world.project.run("pulumi config rm giveUp");
  world.history = [];
  await world.update(true);
}

async function loseMachineAndData(world: World, choice: number): Promise<void> {
  const backup = world.backups.at(-1);
  if (!(await hasKeysOf(world, backup))) return;
  const lost = pick(world.controlPlanes, choice);
  await startFault(world, lost, "off");
  await damageData(world, world.working, "deleted");
  await giveUp(world, [lost]);
  await restore(world, backup, "latest");
  await replaceLost(world);
}

async function loseQuorum(world: World, choice: number): Promise<void> {
  const survivor = pick(world.controlPlanes, choice);
  const lost = world.controlPlanes.filter((name) => name !== survivor);
  for (const name of lost) await startFault(world, name, "off");
  await world.project.run(`kubeadm-ha restore --survivor ${survivor}`);
  await giveUp(world, lost);
  await replaceLost(world);
}

export const disasters: Command<World>[] = [
  {
    name: "lose-machine-and-data",
    applies: (world) => world.healthy && world.backups.length > 0,
    run: loseMachineAndData,
  },
  { name: "lose-quorum", applies: (world) => world.healthy, run: loseQuorum },
];
