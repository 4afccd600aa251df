import { test } from "vitest";
import { describeLog } from "../support/cloud/site";
import { type Command, Pairs, runDrawn, runListed, type System } from "../support/sequences/sequence";
import { commands } from "./vm-sequences/commands";
import { recover } from "./vm-sequences/recovery";
import { World } from "./vm-sequences/world";

// The quick tier of the model-based test for VMs: edits, accidents and changes in the provider's console, with the real
// Pulumi on a fake cloud. It takes SEEDS, SEQUENCE_LENGTH and SEQUENCE, as sequences.test.ts does.

const { SEQUENCE, SEEDS, SEQUENCE_LENGTH = "7" } = process.env;
const system: System<World> = {
  commands: SEQUENCE || SEEDS ? commands.map(withLog) : commands,
  async checkInvariants({ violations, last }) {
    if (violations.length > 0) throw new Error(`${violations.join("; ")}\n${last.output}`);
  },
  recovery: { every: 7, run: recover },
};

function withLog(command: Command<World>): Command<World> {
  return {
    ...command,
    async run(world, choice) {
      world.last = undefined;
      await command.run(world, choice);
      const { last } = world;
      const error = last?.status ? ` (${/error: (?!update failed).*/.exec(last.output)?.[0].slice(0, 200)})` : "";
      console.log(`${command.name}:${choice}${last ? `; status ${last.status}${error}; ${describeLog(last)}` : ""}`);
    },
  };
}

async function withWorld(run: (world: World) => Promise<void>): Promise<void> {
  const world = new World();
  try {
    await run(world);
  } finally {
    world.site?.end();
  }
}

test.runIf(SEQUENCE)("the sequence in SEQUENCE keeps the invariants", () =>
  withWorld((world) => runListed(system, world, `${SEQUENCE}`)),
);

const pairs = new Pairs();
test.skipIf(SEQUENCE).each((SEEDS ?? "1 2").trim().split(/\s+/).map(Number))(
  "the invariants hold in the sequence of seed %i",
  { timeout: SEEDS ? 0 : undefined },
  (seed) => withWorld((world) => runDrawn(system, world, { seed, length: Number(SEQUENCE_LENGTH), pairs })),
);
