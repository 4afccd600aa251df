/**
 * Returns the first three octets of a /24 network that does not occur in `taken`. `seed` selects the first candidate.
 * Use a different seed for each stack, because other test runs may be choosing a network at the same time.
 */
export function freeNetwork(taken: string, seed: number): string {
  const isTaken = (beginning: string) => taken.includes(beginning);
  const candidates = Array.from({ length: 30 }, (_, i) => `10.89.${61 + ((seed + i) % 30)}`);
  const free = candidates.find((network) => ![`${network}.`, `${network.replaceAll(".", ":")}:`].some(isTaken));
  if (free) return free;
  throw new Error("all networks from 10.89.61.0/24 to 10.89.90.0/24 are in use; remove a stack with STACK=… lab/down");
}
