import { expect, test } from "vitest";
import { explainEndpoint } from "../../../../cli/init/endpoint";
import { readChosenSettings } from "../../../../cli/lib/new-stack/chosen-settings";

const machines = (...addresses: string[]) => ({ controlPlanes: addresses.map((each) => ({ addresses: [each] })) });
const near = machines("192.0.2.11/24", "192.0.2.12/24", "192.0.2.13/24");
const apart = machines("192.0.2.11/24", "198.51.100.12/24", "192.0.2.13/32");
const virtualIp = readChosenSettings({ "virtual-ip": "192.0.2.10" });

test("says what the proxies mean for outside clients", () => {
  expect(explainEndpoint(near, readChosenSettings({}))).toMatch(/no fast failover.*kubeconfigEndpoint/s);
});

test("recommends the proxies only if the virtual IP is not in the subnet of all its holders", () => {
  expect(explainEndpoint(apart, virtualIp)).toContain("nodeLocal: true");
  expect(explainEndpoint(near, virtualIp)).toBe("");
  expect(explainEndpoint({ ...apart, loadBalancers: near.controlPlanes.slice(1) }, virtualIp)).toBe("");
});

test("a recovery keeps the proxies, unless a flag names a different endpoint", () => {
  const recovered = { loadBalancer: { nodeLocal: true } };
  expect(readChosenSettings({}, recovered).loadBalancer).toEqual({ nodeLocal: true });
  expect(readChosenSettings({ "virtual-ip": "192.0.2.10" }, recovered).loadBalancer).toEqual(virtualIp.loadBalancer);
  expect(readChosenSettings({ "load-balancers": ["lb-1"] }, recovered).loadBalancer).toBeUndefined();
});
