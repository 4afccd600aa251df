// Draws and runs sequences of commands for the model-based tests. A seed repeats the draws, but not the timing, so a
// failure also prints the commands, which SEQUENCE replays.
import fc from "fast-check";

export interface Command<World> {
  name: string;
  /** Whether the model allows the command now. The default is always. */
  applies?(world: World): boolean;
  /** `choice` is a natural number that selects the command's arguments, such as a machine. */
  run(world: World, choice: number): Promise<void>;
}

export interface System<World> {
  commands: Command<World>[];
  /** Runs after every command. */
  checkInvariants(world: World): Promise<void>;
  /** Ends the faults, applies documented remedies, and requires a healthy system. Runs after every `every` commands. */
  recovery: { every: number; run(world: World): Promise<void> };
}

/** Returns the item that a command's `choice` selects. */
export const pick = <T>(items: readonly T[], choice: number): T => items[choice % items.length];

/** The ordered pairs of commands that have run directly after each other. Share it between the seeds of a test. */
export class Pairs {
  private readonly covered = new Set<string>();

  has(first: string | undefined, second: string): boolean {
    return this.covered.has(`${first} ${second}`);
  }

  add(first: string | undefined, second: string): void {
    if (first !== undefined) this.covered.add(`${first} ${second}`);
  }

  /** Counts the pairs that end with `name`. */
  count(name: string): number {
    return [...this.covered].filter((pair) => pair.endsWith(` ${name}`)).length;
  }

  describe(commands: number): string {
    const { size } = this.covered;
    return `${size} of ${commands ** 2} pairs of commands (${Math.round((100 * size) / commands ** 2)}%)`;
  }
}

/** Chooses among the commands that form a new pair with `previous`, and among those, the commands that ran least. */
function drawCommand<World>(allowed: Command<World>[], previous: string | undefined, pairs: Pairs, draw: number) {
  const uncovered = allowed.filter(({ name }) => !pairs.has(previous, name));
  const candidates = uncovered.length > 0 ? uncovered : allowed;
  const least = Math.min(...candidates.map(({ name }) => pairs.count(name)));
  return pick(
    candidates.filter(({ name }) => pairs.count(name) === least),
    draw,
  );
}

type Step<World> = { command: Command<World>; choice: number };

async function runSteps<World>(
  system: System<World>,
  world: World,
  title: string,
  steps: ((previous?: string) => Step<World>)[],
): Promise<void> {
  const history: string[] = [];
  let previous: string | undefined;
  try {
    for (const [index, next] of steps.entries()) {
      const { command, choice } = next(previous);
      previous = command.name;
      history.push(`${command.name}:${choice}`);
      await command.run(world, choice);
      await system.checkInvariants(world);
      if ((index + 1) % system.recovery.every !== 0 && index + 1 < steps.length) continue;
      await system.recovery.run(world);
      await system.checkInvariants(world);
    }
  } catch (cause) {
    throw new Error(`${title} failed: ${(cause as Error).message}\nreplay it with SEQUENCE='${history.join(" ")}'`, {
      cause,
    });
  }
}

/** Draws `length` commands from a seed and runs them. */
export function runDrawn<World>(
  system: System<World>,
  world: World,
  { seed, length, pairs }: { seed: number; length: number; pairs: Pairs },
): Promise<void> {
  const draws = fc.sample(fc.noBias(fc.tuple(fc.nat(), fc.nat(59))), { seed, numRuns: length });
  const steps = draws.map(([draw, choice]) => (previous?: string) => {
    const allowed = system.commands.filter(({ applies }) => applies?.(world) ?? true);
    const command = drawCommand(allowed, previous, pairs, draw);
    pairs.add(previous, command.name);
    return { command, choice };
  });
  return runSteps(system, world, `seed ${seed}`, steps);
}

/** Runs a list of commands such as "backup:0 cut-link:2". */
export function runListed<World>(system: System<World>, world: World, list: string): Promise<void> {
  const steps = list
    .trim()
    .split(/\s+/)
    .map((word) => {
      const [name, choice = "0"] = word.split(":");
      const command = system.commands.find((each) => each.name === name);
      if (command === undefined)
        throw new Error(`"${name}" is not a command; expected one of: ${system.commands.map((each) => each.name)}`);
      return () => ({ command, choice: Number(choice) });
    });
  return runSteps(system, world, "the sequence", steps);
}
