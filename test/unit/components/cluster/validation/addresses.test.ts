import { describe, expect, test } from "vitest";
import { staticConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

const { machines } = staticConfig;
const [first, ...others] = machines.controlPlanes;
const { privateAddress: _, ...bare } = first;
const { hostKey } = first;
const withMachines = (lists: object) => ({ ...staticConfig, machines: { ...machines, ...lists } });
const controlPlane = (fields: object) => withMachines({ controlPlanes: [{ ...bare, ...fields }, ...others] });

describe("a machine's address inside the cluster", () => {
  test("must be an IP address for a node, although SSH may connect to a DNS name", () => {
    expect(problems(controlPlane({ address: "cp-1.example.com", privateAddress: "10.0.0.11" }))).toEqual([]);
    expect(only(controlPlane({ address: "cp-1.example.com" }))).toMatch(
      problem("machines.controlPlanes[0].address", '"cp-1.example.com"', "needs an IP address", "set privateAddress"),
    );
    expect(only(controlPlane({ privateAddress: "cp-1.internal" }))).toMatch(
      problem("machines.controlPlanes[0].privateAddress", '"cp-1.internal"', "needs an IP address", "resolves to"),
    );
    const workerPools = [
      { name: "general", machines: [{ name: "worker-1", address: "worker-1.example.com", hostKey }] },
    ];
    expect(only(withMachines({ workerPools }))).toMatch(
      problem("machines.workerPools[0].machines[0].address", '"worker-1.example.com"', "needs an IP address"),
    );
  });
  test("may be a DNS name for a load balancer or an external etcd member", () => {
    const named = (name: string) => ({ name, address: `${name}.example.com`, hostKey });
    const lists = { loadBalancers: [named("lb-1")], etcd: ["etcd-1", "etcd-2", "etcd-3"].map(named) };
    expect(problems(withMachines(lists))).toEqual([]);
  });
  test("must be reachable from other machines, although SSH may use a local tunnel", () => {
    expect(problems(controlPlane({ address: "127.0.0.1", privateAddress: "10.0.0.11" }))).toEqual([]);
    for (const privateAddress of ["127.0.0.1", "0.0.0.0", "::1", "169.254.1.1", "224.0.0.1", "fe80::1"]) {
      expect(only(controlPlane({ privateAddress }))).toMatch(
        problem("machines.controlPlanes[0].privateAddress", `"${privateAddress}"`, "not reachable"),
      );
    }
    expect(only(withMachines({ loadBalancers: [{ name: "lb-1", address: "localhost", hostKey }] }))).toMatch(
      problem("machines.loadBalancers[0].address", '"localhost"', "not reachable"),
    );
  });
});
