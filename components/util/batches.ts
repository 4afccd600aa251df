/** Splits machines into the batches of a rollout. */
export function batches<Machine>(
  machines: Machine[],
  size = Math.max(1, Math.floor(machines.length / 10)),
): Machine[][] {
  return Array.from({ length: Math.ceil(machines.length / size) }, (_, i) => machines.slice(i * size, (i + 1) * size));
}
