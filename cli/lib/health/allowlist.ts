import type { ListedMachine } from "../../../components/remote/inventory";

/** Compares the lines of the node allowlist with the stack's machines. Returns undefined if they match. */
export function describeAllowlistDrift(
  lines: string[],
  machines: Pick<ListedMachine, "name" | "role" | "address">[],
): string | undefined {
  const entries = new Map(lines.map((line) => line.split(" ")).map(([name, ...addresses]) => [name, addresses]));
  const nodes = machines.filter(({ role }) => role === "control-plane" || role === "worker");
  const missing = nodes.filter(({ name, address }) => !entries.get(name)?.includes(address));
  const extra = [...entries.keys()].filter((name) => !nodes.some((node) => node.name === name));
  const differences = [
    ...(missing.length > 0 ? [`lacks ${missing.map(({ name, address }) => `${name} (${address})`).join(", ")}`] : []),
    ...(extra.length > 0 ? [`still lists ${extra.join(", ")}`] : []),
  ];
  return differences.length > 0 ? `the node allowlist ${differences.join(" and ")}` : undefined;
}
