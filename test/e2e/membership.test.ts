import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { expectUnnoticed, trafficDuring } from "../support/cluster/traffic";
import { listsOf } from "./membership/lists";

const lab = new Lab("leaves", "lab");
const { list, consistsOf } = listsOf(lab);

describe("machines that come and go", () => {
  beforeAll(async () => {
    await lab.begin();
    list([1, 2, 3], [1, 2]);
    await lab.up();
  });
  afterAll(() => lab.end());

  test("the first control plane gets another machine, and clients notice next to nothing", async () => {
    const urn = await lab.urn("machines-cp-1");
    const hardwareAddress = () => lab.on("cp-1", "cat /sys/class/net/eth0/address");
    const before = await hardwareAddress();
    expectUnnoticed(await trafficDuring(lab, () => lab.up("--replace", urn), { again: true }));
    expect(await hardwareAddress(), "who knows it by that").toBe(before);
    await consistsOf([1, 2, 3], [1, 2]);
  });

  test("one gets another name and another machine", async () => {
    list([1, 4, 3], [1, 2]);
    expectUnnoticed(await trafficDuring(lab, () => lab.up(), { again: true }));
    await consistsOf([1, 4, 3], [1, 2]);
  });

  test("one that is dead is replaced under another name", async () => {
    await lab.lose("cp-3");
    list([1, 4, 5], [1, 2]);
    const { failed, lost } = await trafficDuring(lab, () => lab.up());
    expect(lost).toEqual([]);
    // Those that were on their way to it.
    expect(failed.length, failed.join("\n")).toBeLessThan(40);
    await consistsOf([1, 4, 5], [1, 2]);
  });

  test("a worker more and a worker less, and its pods go on", async () => {
    list([1, 4, 5], [2, 3]);
    await lab.up();
    await consistsOf([1, 4, 5], [2, 3]);
  });

  test("a living worker gets another machine: its pods are moved before", async () => {
    await lab.kubectl(["create", "deployment", "pause", "--image=registry.k8s.io/pause:3.10.2", "--replicas=4"]);
    await lab.kubectl(["wait", "--for=condition=Available", "--timeout=60s", "deployment/pause"], { deadline: 70 });
    const output = await lab.up("--replace", await lab.urn("machines-worker-2"));
    expect(output).toContain("moving the pods of worker-2");
    await lab.kubectl(["wait", "--for=condition=Available", "--timeout=60s", "deployment/pause"], { deadline: 70 });
    await lab.kubectl(["delete", "deployment", "pause"]);
    await consistsOf([1, 4, 5], [2, 3]);
  });

  test("all workers go", async () => {
    const { controlPlanes } = lab.configured;
    lab.configure({ machines: { controlPlanes, workerPools: [] } });
    await lab.up();
    await consistsOf(
      controlPlanes.map(({ name }: Any) => Number(name.slice(3))),
      [],
    );
  });
});
