// What must hold for every action of Pulumi in the fake cloud's log.

import { type Entry, isVoter } from "../../support/cloud/cloud";

const disrupts = ({ action, wasServing }: Entry) => wasServing && ["stop", "delete", "drain", "leave"].includes(action);

/** Returns the violations in the log of one command. `kept` has the names that the program still lists. */
export function findViolations(all: Entry[], kept: string[], maxUnavailable = 1): string[] {
  const log = all.filter(({ byConsole }) => !byConsole);
  const violations: string[] = [];
  /** The workers that this command has taken out, and that have not returned. */
  const away = new Set<string>();
  for (const entry of log) {
    const { action, name, wasServing, othersDown, conflict } = entry;
    if (wasServing && (action === "stop" || action === "delete")) violations.push(`${name}: ${action} without a drain`);
    if (conflict) violations.push(`${name} got the address of ${conflict}`);
    if (action === "join" || action === "resume") away.delete(name);
    if (!disrupts(entry) || !kept.includes(name)) continue;
    const voters = othersDown.filter(isVoter);
    if (isVoter(name) && voters.length > 0) violations.push(`${name}: ${action} while ${voters} is down`);
    if (!isVoter(name) && away.add(name).size > maxUnavailable) violations.push(`${[...away]} are away together`);
  }
  return violations;
}
