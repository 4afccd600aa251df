// The order in which every operation stops, updates or replaces machines.

import { batches } from "../util/batches";

/** In the order in which operations handle them. */
export const roles = ["etcd", "control-plane", "load-balancer", "worker"] as const;

export type Role = (typeof roles)[number];

/**
 * - `down`: the machine serves nothing. Such machines come first, because no other machine would pass a quorum check.
 *   They share one batch, because one etcd member may need another to become healthy.
 * - `unfinished`: an interrupted operation may have drained the machine, so it precedes the untouched machines.
 * - `last`: the machine comes last in its role.
 */
export type Rank = "down" | "unfinished" | "normal" | "last";

/** The default of `maxUnavailable`. */
export function defaultMaxUnavailable(workers: number): number {
  return Math.max(1, Math.floor(workers / 10));
}

/** Splits machines into consecutive batches: up to `maxUnavailable` workers, or one machine of any other role. */
export function planBatches<Machine extends { role: Role }>(
  machines: Machine[],
  maxUnavailable: number = defaultMaxUnavailable(machines.filter(({ role }) => role === "worker").length),
  rank: (machine: Machine) => Rank = () => "normal",
): Machine[][] {
  const select = (...ranks: Rank[]): Machine[] => ranks.flatMap((each) => machines.filter((it) => rank(it) === each));
  const splitByRole = (list: Machine[]): Machine[][] =>
    roles.flatMap((role) =>
      batches(
        list.filter((machine) => machine.role === role),
        role === "worker" ? maxUnavailable : 1,
      ),
    );
  const planned = [select("down"), ...splitByRole(select("unfinished")), ...splitByRole(select("normal", "last"))];
  return planned.filter((batch) => batch.length > 0);
}
