import { describe, test } from "vitest";
import { type Command, Pairs, runDrawn, runListed, type System } from "../support/sequences/sequence";
import { commands } from "./sequences/commands";
import { checkInvariants } from "./sequences/invariants";
import { recover } from "./sequences/recovery";
import { World } from "./sequences/world";

// The quick tier of the model-based test: sequences of edits and accidents, with the real Pulumi and fake machines. It
// checks the invariants about keys and the state. Each update takes about 5 s of CPU time, so the suite runs few.
//
//   SEEDS='1 2 3' SEQUENCE_LENGTH=30   draws other or longer sequences, instead of the default tests
//   SEQUENCE='create:0 add-key:0'      replays the list that a failure has printed

const { SEQUENCE, SEEDS, SEQUENCE_LENGTH = "10" } = process.env;
const system: System<World> = {
  commands: SEQUENCE || SEEDS ? commands.map(withLog) : commands,
  checkInvariants,
  recovery: { every: 10, run: recover },
};

function withLog(command: Command<World>): Command<World> {
  return {
    ...command,
    async run(world, choice) {
      await command.run(world, choice);
      const { settings, outcome } = world.last;
      console.log(`${command.name}:${choice}; last update: [${settings.keys}] [${settings.keySets}] ${outcome}`);
    },
  };
}

async function withWorld(run: (world: World) => Promise<void>): Promise<void> {
  const world = await World.begin();
  try {
    await run(world);
  } finally {
    world.end();
  }
}

const replay = (list: string) => withWorld((world) => runListed(system, world, list));

test.runIf(SEQUENCE)("the sequence in SEQUENCE keeps the invariants", () => replay(`${SEQUENCE}`));

describe.skipIf(SEQUENCE).concurrent("the invariants hold", () => {
  test.skipIf(SEEDS)("if each step of an encryption key rotation is reverted", () =>
    replay("create:0 exclude:0 add-key revert:0 retry drop-key revert:0"),
  );

  test.skipIf(SEEDS)("in a CA rotation with an external etcd", () => replay("create:1 trust-ca switch-ca retire-ca"));

  test("in drawn sequences", { timeout: SEEDS ? 0 : undefined }, async () => {
    const pairs = new Pairs();
    for (const seed of (SEEDS ?? "1").trim().split(/\s+/).map(Number))
      await withWorld((world) => runDrawn(system, world, { seed, length: Number(SEQUENCE_LENGTH), pairs }));
    if (SEEDS) console.log(`covered ${pairs.describe(commands.length)}`);
  });
});
