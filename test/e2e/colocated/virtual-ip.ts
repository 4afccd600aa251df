import { expect, test } from "vitest";
import { isHealthy } from "../../support/cluster/command";
import type { Any, Lab } from "../../support/cluster/lab";

export const virtualIp = (lab: Lab): string => (lab.config.cluster.loadBalancer as Any).virtualAddress;

/** Returns the node that holds the virtual IP, and asserts that no other node in `nodes` holds it. */
export async function holderOf(lab: Lab, nodes: string[] = lab.configured.controlPlanes.map(({ name }) => name)) {
  const shown = await Promise.all(nodes.map((node) => lab.on(node, `ip -o address show to ${virtualIp(lab)}`)));
  const holders = nodes.filter((_, i) => shown[i] !== "");
  expect(holders).toHaveLength(1);
  return holders[0];
}

export function spreadsRequests(lab: Lab): void {
  test("connections from every node, including the holder of the virtual IP, reach all API servers", async () => {
    await isHealthy(lab);
    const endpoint = virtualIp(lab).includes(":") ? `[${virtualIp(lab)}]:6443` : `${virtualIp(lab)}:6443`;
    for (const node of lab.controlPlanes) {
      // Each API server's certificate has the name of its node.
      const names = await lab.on(
        node,
        `for i in $(seq 12); do
           { openssl s_client -connect ${endpoint} </dev/null 2>/dev/null || true; } | openssl x509 -noout -ext subjectAltName
         done`,
      );
      expect([...new Set(names.match(/cp-\d/g))].sort(), node).toEqual(lab.controlPlanes);
    }
  });

  test("the holder does not use the virtual IP as the source of its own connections", async () => {
    const holder = await holderOf(lab);
    const own = lab.configured.controlPlanes.find(({ name }) => name === holder);
    for (const { address } of lab.configured.controlPlanes)
      expect(await lab.on(holder, `ip route get ${address}`)).toContain(` src ${own.address} `);
  });
}
