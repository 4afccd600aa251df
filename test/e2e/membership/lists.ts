import { expect } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { everyBackEndIsUp } from "../cluster/balancer";
import { hasVoters } from "../cluster/members";

/** Returns helpers that edit and check a lab's machine lists. Machines are given by number: 4 is cp-4 or worker-4. */
export function listsOf(lab: Lab) {
  const machine = (number: number) => lab.another(`cp-${number}`, 10 + number);
  const worker = (number: number) => lab.another(`worker-${number}`, 30 + number);

  /** Writes these machines to the stack configuration. */
  function list(controlPlanes: number[], workers: number[]): void {
    lab.configure({
      machines: {
        controlPlanes: controlPlanes.map(machine),
        workerPools: [{ name: "general", machines: workers.map(worker) }],
      },
    });
  }

  /** Checks that the cluster has exactly these nodes, that they are healthy, and that `up` changes nothing. */
  async function consistsOf(controlPlanes: number[], workers: number[]): Promise<void> {
    const leaders = controlPlanes.map((number) => `cp-${number}`);
    const names = [...leaders, ...workers.map((number) => `worker-${number}`)].sort();
    await hasVoters(lab, leaders);
    await lab.kubectl(["wait", "--for=condition=Ready", "--timeout=90s", "nodes", "--all"], { deadline: 100 });
    const { items } = await lab.get("nodes");
    expect(items.map(({ metadata }: Any) => metadata.name).sort()).toEqual(names);
    expect(items.filter(({ spec }: Any) => spec.unschedulable)).toEqual([]);
    await everyBackEndIsUp(lab, leaders);
    await lab.up("--expect-no-changes");
  }

  /** Runs an `up` that must fail, and returns its output. */
  async function refused(): Promise<string> {
    const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
    expect(status, output).not.toBe(0);
    return output;
  }

  return { list, consistsOf, refused };
}
