import { expect, test } from "vitest";
import {
  KubeadmCluster,
  type KubeadmClusterArgs,
  KubeadmHosts,
  type MachineArgs,
  staticMachines,
} from "../../../../components";
import { validateCluster } from "../../../../components/cluster/validation/cluster-spec";
import { runOn } from "../../../../components/remote/run-on";
import { hostKey, sshKey } from "../../../support/fixtures";
import { type Registration, recordProgram } from "../../../support/pulumi/graph";

function listMachines(prefix: string, ...hosts: number[]): MachineArgs[] {
  const machines = hosts.map((host) => ({ name: `${prefix}-${host}`, address: `192.0.2.${host}`, hostKey }));
  return staticMachines(machines, { privateKey: sshKey });
}

const createArgs = (): KubeadmClusterArgs => ({
  kubernetesVersion: "1.36.3",
  takeovers: 3,
  controlPlanes: listMachines("cp", 11, 12, 13),
  loadBalancers: listMachines("lb", 10),
  etcdMachines: listMachines("etcd", 21, 22, 23),
  workerPools: [{ name: "general", machines: listMachines("w", 31) }],
});

/** The distinct takeover counts that the steps compare with the count on their machines. */
function findCounts(graph: Registration[]): string[] {
  const steps = graph.filter(({ clear }) => clear.stdin !== undefined);
  return [...new Set(steps.flatMap(({ clear }) => `${clear.stdin}`.match(/(?<= takeovers=)\d+/g) ?? "none"))];
}

test("a copy of a machine keeps the takeover count of its cluster", async () => {
  const graph = await recordProgram(
    () => {
      const machine = { ...validateCluster("prod", createArgs()).controlPlanes[0] };
      runOn("recordBaseline", "prod", { machine, args: [], input: {}, deadline: 60 }, {});
    },
    { config: {} },
  );
  expect(findCounts(graph)).toEqual(["3"]);
});

test("the steps of every role have the count, and the program's own machines are not changed", async () => {
  const args = createArgs();
  const graph = await recordProgram(() => new KubeadmCluster("prod", args), { config: {} });
  expect(findCounts(graph)).toEqual(["3"]);
  expect(args).toEqual(createArgs());
});

test("a different component may share its machines with a cluster that was taken over", async () => {
  const graph = await recordProgram(
    () => {
      const args = createArgs();
      const { kubernetesVersion, controlPlanes } = args;
      new KubeadmHosts("hosts", { kubernetesVersion, controlPlanes, install: { mode: "preinstalled" } });
      new KubeadmCluster("prod", args);
    },
    { config: {} },
  );
  expect(findCounts(graph.filter(({ name }) => name.startsWith("hosts-")))).toEqual(["none"]);
  expect(findCounts(graph.filter(({ name }) => name.startsWith("prod-")))).toEqual(["3"]);
});
