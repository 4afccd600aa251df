import { expect, test } from "vitest";
import { type Command, Pairs, runDrawn, runListed, type System } from "../../support/sequences/sequence";

/** A system whose world is the list of everything that ran. */
function recorder(names: string[], overrides: Partial<System<string[]>> = {}): System<string[]> {
  const commands = names.map(
    (name): Command<string[]> => ({ name, run: async (log, choice) => void log.push(`${name}:${choice}`) }),
  );
  return { commands, checkInvariants: async () => {}, recovery: { every: 3, run: async () => {} }, ...overrides };
}

async function draw(system: System<string[]>, seed: number, length: number, pairs = new Pairs()): Promise<string[]> {
  const log: string[] = [];
  await runDrawn(system, log, { seed, length, pairs });
  return log;
}

const names = ["a", "b", "c", "d", "e"];
const withoutChoice = (entry: string) => entry.split(":")[0];

test("the same seed draws the same commands, and a different seed draws different commands", async () => {
  const first = await draw(recorder(names), 1, 20);
  expect(first).toHaveLength(20);
  expect(await draw(recorder(names), 1, 20)).toEqual(first);
  expect(await draw(recorder(names), 2, 20)).not.toEqual(first);
});

test("a pair repeats only after its first command has preceded every command, also across seeds", async () => {
  const pairs = new Pairs();
  const followers = new Map(names.map((name) => [name, new Set<string>()]));
  for (const seed of [1, 2, 3, 4]) {
    const log = (await draw(recorder(names), seed, 12, pairs)).map(withoutChoice);
    for (const [i, name] of log.slice(1).entries()) {
      const seen = followers.get(log[i]) as Set<string>;
      if (seen.size < names.length) expect(seen).not.toContain(name);
      seen.add(name);
    }
  }
  expect(pairs.describe(names.length)).toBe("25 of 25 pairs of commands (100%)");
});

test("a command is drawn only if it applies", async () => {
  const system = recorder(names);
  system.commands[0].applies = (log) => log.length >= 10;
  expect((await draw(system, 1, 20)).map(withoutChoice).indexOf("a")).toBeGreaterThanOrEqual(10);
});

test("the invariants are checked after every command and recovery, and a recovery ends the sequence", async () => {
  const system = recorder(names, {
    checkInvariants: async (log) => void log.push("check"),
    recovery: { every: 2, run: async (log) => void log.push("recover") },
  });
  const log: string[] = [];
  await runListed(system, log, "a b:4 c");
  expect(log.join(" ")).toBe("a:0 check b:4 check recover check c:0 check recover check");
});

test("a failure prints the seed and a list that replays the failure", async () => {
  const system = recorder(names, {
    async checkInvariants(log) {
      if (log.slice(-2).map(withoutChoice).join() === "b,d") throw new Error("d follows b");
    },
  });
  const drawn: string[] = [];
  const error = await runDrawn(system, drawn, { seed: 7, length: 60, pairs: new Pairs() }).catch(String);
  expect(error).toContain("seed 7 failed: d follows b");
  const replayed: string[] = [];
  await expect(runListed(system, replayed, `${/SEQUENCE='(.*)'/.exec(`${error}`)?.[1]}`)).rejects.toThrow(
    "d follows b",
  );
  expect(replayed).toEqual(drawn);
});

test("a list with an unknown command is refused before any command runs", async () => {
  const log: string[] = [];
  await expect(async () => runListed(recorder(names), log, "a x:1")).rejects.toThrow('"x" is not a command');
  expect(log).toEqual([]);
});
