import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { expectUnnoticed, trafficDuring } from "../../support/cluster/traffic";
import { everyBackEndIsUp } from "./balancer";
import { deployEcho } from "./echo";
import { hasVoters } from "./members";
import { streamsLiveThrough } from "./streams";

/** Tests adding two control-plane nodes, and then removing two. */
export function grows(lab: Lab): void {
  test("grows from three to five control-plane nodes without restarting HAProxy or breaking streams", async () => {
    const five = [...lab.controlPlanes, "cp-4", "cp-5"];
    const more = [lab.another("cp-4", 14), lab.another("cp-5", 15)];
    const haproxy = () => lab.on("lb-1", "systemctl show --property=MainPID haproxy");
    const before = await haproxy();
    const pods = await deployEcho(lab);
    await streamsLiveThrough(lab, pods[0], async () => {
      lab.configure({ machines: { controlPlanes: [...lab.configured.controlPlanes, ...more] } });
      await lab.up();
    });
    expect(await haproxy()).toBe(before);
    await everyBackEndIsUp(lab, five);
    await hasVoters(lab, five);
    await lab.kubectl(["wait", "--for=condition=Ready", "--timeout=60s", "nodes", "--all"], { deadline: 70 });
    const { items } = await lab.get("nodes", "--selector=node-role.kubernetes.io/control-plane");
    expect(items.map(({ metadata }: Any) => metadata.name)).toEqual(five);
    await lab.up("--expect-no-changes");
  });

  test("removes two nodes from the middle of the list without failed requests, lost writes or leftovers", async () => {
    const [first, second, ...rest] = lab.configured.controlPlanes;
    const stay = [first, ...rest.filter(({ name }: Any) => name !== "cp-4")];
    const names = stay.map(({ name }: Any) => name);
    lab.configure({ machines: { controlPlanes: stay } });
    const traffic = await trafficDuring(lab, () => lab.up(), { again: true });
    expectUnnoticed(traffic);
    expect(traffic.requests).toBeGreaterThan(300);
    await hasVoters(lab, names);
    const { items } = await lab.get("nodes", "--selector=node-role.kubernetes.io/control-plane");
    expect(items.map(({ metadata }: Any) => metadata.name).sort()).toEqual([...names].sort());
    await everyBackEndIsUp(lab, names);
    for (const gone of [second.name, "cp-4"])
      expect(await lab.engine("container", "ls", "-aq", "--filter", `name=^${lab.container(gone)}$`)).toBe("");
    await lab.up("--expect-no-changes");
  });
}
