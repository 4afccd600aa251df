import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { expectUnnoticed, trafficDuring } from "../support/cluster/traffic";
import { resumesBlockedReplacements } from "./membership/blocked";
import { listsOf } from "./membership/lists";

const lab = new Lab("leaves", "lab");
const { list, consistsOf } = listsOf(lab);

describe("adding, removing and replacing machines", () => {
  beforeAll(async () => {
    await lab.begin();
    list([1, 2, 3], [1, 2]);
    await lab.up();
  });
  afterAll(() => lab.end());

  test("replaces the first control-plane node in place with almost no effect on clients", async () => {
    const urn = await lab.urn("machines-cp-1");
    const hardwareAddress = () => lab.on("cp-1", "cat /sys/class/net/eth0/address");
    const before = await hardwareAddress();
    expectUnnoticed(await trafficDuring(lab, () => lab.up("--replace", urn), { again: true }));
    expect(await hardwareAddress(), "the new machine must keep the MAC address").toBe(before);
    await consistsOf([1, 2, 3], [1, 2]);
  });

  test("replaces a control-plane node with a node that has a new name", async () => {
    list([1, 4, 3], [1, 2]);
    expectUnnoticed(await trafficDuring(lab, () => lab.up(), { again: true }));
    await consistsOf([1, 4, 3], [1, 2]);
  });

  test("replaces a dead control-plane node with a node that has a new name", async () => {
    await lab.lose("cp-3");
    list([1, 4, 5], [1, 2]);
    const { failed, lost } = await trafficDuring(lab, () => lab.up());
    expect(lost).toEqual([]);
    // Allow some failures, because the load balancer sends requests to the dead node until it detects the failure.
    expect(failed.length, failed.join("\n")).toBeLessThan(40);
    await consistsOf([1, 4, 5], [1, 2]);
  });

  test("adds one worker and removes another in the same run", async () => {
    list([1, 4, 5], [2, 3]);
    await lab.up();
    await consistsOf([1, 4, 5], [2, 3]);
  });

  test("evicts the pods of a running worker before it replaces the machine", async () => {
    await lab.kubectl(["create", "deployment", "pause", "--image=registry.k8s.io/pause:3.10.2", "--replicas=4"]);
    await lab.kubectl(["wait", "--for=condition=Available", "--timeout=60s", "deployment/pause"], { deadline: 70 });
    const output = await lab.up("--replace", await lab.urn("machines-worker-2"));
    expect(output).toContain("draining worker-2");
    expect(output).not.toMatch(/without evicting|skipping the drain|stopping the drain/);
    await lab.kubectl(["wait", "--for=condition=Available", "--timeout=60s", "deployment/pause"], { deadline: 70 });
    await lab.kubectl(["delete", "deployment", "pause"]);
    await consistsOf([1, 4, 5], [2, 3]);
  });

  resumesBlockedReplacements(lab);

  test("removes all workers", async () => {
    const { controlPlanes } = lab.configured;
    lab.configure({ machines: { controlPlanes, workerPools: [] } });
    await lab.up();
    await consistsOf(
      controlPlanes.map(({ name }: Any) => Number(name.slice(3))),
      [],
    );
  });
});
