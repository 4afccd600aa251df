/** Splits machines into the batches of a rollout. */
export function batches<Machine>(machines: Machine[], size = batchSize(machines.length)): Machine[][] {
  return Array.from({ length: Math.ceil(machines.length / size) }, (_, i) => machines.slice(i * size, (i + 1) * size));
}

/** The default size of a batch of workers. */
export function batchSize(workers: number): number {
  return Math.max(1, Math.floor(workers / 10));
}
