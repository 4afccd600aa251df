import { afterAll, beforeAll, expect, test } from "vitest";
import { type Command, Pairs, pick, runDrawn, runListed, type System } from "../support/sequences/sequence";
import { accidents } from "./sequences/accidents";
import { backupCommands } from "./sequences/backups";
import { disasters } from "./sequences/disasters";
import { hostAccidents } from "./sequences/host-accidents";
import { checkInvariants } from "./sequences/invariants";
import { operations } from "./sequences/operations";
import { recover } from "./sequences/recovery";
import { initFlags, type Topology, World } from "./sequences/world";

// Runs operations and accidents in sequence on one cluster, and compares the results with a model.
//   SEEDS="1 2 3"          draw 15 commands from each seed, instead of running the fixed cases
//   SEQUENCE="backup …"    replay a list of commands
//   TOPOLOGY=node-local    the kind of endpoint; by default the first seed draws it, and other runs use virtual-ip

const cases = {
  "host accidents: a new hostname is harmless, and faults of DNS and sysctls are named":
    "change-hostname:2 override-sysctl loop-dns:1 edit-coredns",
  "host accidents: a deleted Node and a low MTU are named, and the advice works": "delete-node drop-large-packets:1",
  "host accidents: a member that was reverted to a snapshot joins again": "revert-follower:2",
  "latest is not the stale backup of a cut-off member, and the restore can be undone":
    "partition:2 backup end-fault restore-latest undo-restore",
  "a restore is refused while a member's manifest is moved away": "backup move-manifest:2 restore-latest",
  "a node that was replaced while its link was down is harmless when it returns": "cut-link:2 replace reconnect",
  "a restore without the API does not bring back the old membership": "backup replace:1 scale damage-etcd",
  "a removed worker is harmless when it boots again": "power-off:3 scale reconnect",
  "reverting an unfinished key rotation loses no Secret": "backup cancel-reencryption revert",
  "a restore is refused if a key of the backup is gone, even if its name returns": "rotate-key revert restore-latest",
};

const world = new World();
const pairs = new Pairs();
const { SEEDS, SEQUENCE, TOPOLOGY } = process.env;
const topology = (TOPOLOGY ?? pick(Object.keys(initFlags), Number.parseInt(SEEDS ?? "0", 10))) as Topology;

async function logged(title: string, work: () => Promise<void>): Promise<void> {
  const started = Date.now();
  await work();
  console.log(`${title} took ${Math.round((Date.now() - started) / 1000)} s`);
}

const system: System<World> = {
  commands: [...operations, ...backupCommands, ...accidents, ...hostAccidents, ...disasters].map(
    (command): Command<World> => ({
      ...command,
      run: (_, choice) => logged(`${command.name}:${choice}`, () => command.run(world, choice)),
    }),
  ),
  checkInvariants,
  recovery: { every: 5, run: () => logged("the recovery", () => recover(world)) },
};

beforeAll(() => {
  expect(Object.keys(initFlags)).toContain(topology);
  console.log(`TOPOLOGY=${topology}`);
  return world.begin(topology);
});
afterAll(() => world.site.end());

if (SEQUENCE) test("the listed commands", () => runListed(system, world, SEQUENCE), 7_200_000);
else if (SEEDS)
  test.each(SEEDS.split(" ").map(Number))(
    "15 commands from the seed %i",
    async (seed) => {
      await runDrawn(system, world, { seed, length: 15, pairs });
      console.log(`covered ${pairs.describe(system.commands.length)}`);
    },
    3_600_000,
  );
else test.each(Object.entries(cases))("%s", (_, list) => runListed(system, world, list));
