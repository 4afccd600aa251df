import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { deployEcho, type EchoPod } from "./cluster/echo";
import { usesFamilies } from "./cluster/families";
import { readyNodes } from "./cluster/kubernetes";
import { hasVoters } from "./cluster/members";

// nginx.test.ts covers a dual-stack cluster.
describe("an IPv6-only cluster", () => {
  const lab = new Lab("ipv6", "lab-ipv6");
  const families = ["IPv6"];
  let pods: EchoPod[];

  beforeAll(async () => {
    await lab.begin();
    await lab.up();
    pods = await deployEcho(lab, families);
  });
  afterAll(() => lab.end());

  usesFamilies(lab, families, () => pods);

  test("the virtual IP fails over to the other load balancer", async () => {
    const { virtualAddress } = lab.config.cluster.loadBalancer as { virtualAddress: string };
    const has = (name: string) => lab.on(name, `ip -6 address show to ${virtualAddress}`);
    const [active, other] = (await has("lb-1")) === "" ? ["lb-2", "lb-1"] : ["lb-1", "lb-2"];
    await lab.on(active, "systemctl stop keepalived");
    await poll("the other load balancer to serve the virtual IP", 30, async () => {
      expect(await has(other)).not.toBe("");
      expect(await lab.request("/readyz", 3_000)).toBe(200);
    });
    await lab.on(active, "systemctl start keepalived");
  });

  test("replaces a lost control-plane node and its etcd member", async () => {
    await lab.lose("cp-2");
    await lab.up("--replace", await lab.urn("machines-cp-2"));
    await hasVoters(lab, lab.controlPlanes);
    expect((await readyNodes(lab)).sort()).toEqual([...lab.controlPlanes, ...lab.workers].sort());
  });

  test("rolls out a changed etcd setting to every member", async () => {
    lab.configure({ cluster: { etcd: { snapshotCount: 20_000 } } });
    await lab.up();
    for (const name of lab.controlPlanes)
      expect(await lab.on(name, "pgrep -ax etcd")).toContain("--snapshot-count=20000");
  });
});
