import * as pulumi from "@pulumi/pulumi";
import { afterEach, expect, test, vi } from "vitest";
import { KubeadmCluster, staticMachines, VirtualMachines } from "../../../../components";
import { warnOfMissingIds } from "../../../../components/machine-spec/identity-warning";
import { commandAndTls, record } from "../../../support/pulumi/record";

const run = async (program) => record(program, { config: {} }, { resource: await commandAndTls(), call: () => ({}) });
const newVm = (opts?) => new pulumi.CustomResource("test:index:Vm", "vm", { size: 1 }, opts);
const create = ({ opts }) => ({ vm: newVm(opts), address: "192.0.2.11" });

afterEach(() => vi.restoreAllMocks());

test.each([
  ["revision: is an Output", () => ({ revision: pulumi.output("1") })],
  ['names[1]: "cp-1" is listed twice', () => ({ names: ["cp-1", "cp-1"] })],
  ["cloudInit: sets ssh_keys", () => ({ cloudInit: "ssh_keys: {}" })],
  ["restartsOn: unknown key", () => ({ restartsOn: [] })],
  ['restartOn[0]: "sise" is not an input of the VM; expected one of: size', () => ({ restartOn: ["sise"] })],
  ["create: does not pass opts to the VM", () => ({ create: () => create({ opts: {} }) })],
  ["create: returns no VM resource", () => ({ create: () => {} })],
  ['create: returns the unknown field "zone"', () => ({ create: (vm) => ({ ...create(vm), zone: "a" }) })],
  ["createBeforeDelete: is true, but the VM has a fixed address", () => ({ createBeforeDelete: true })],
])("VirtualMachines reports %s", async (message, change) => {
  await run(() => expect(() => new VirtualMachines("vms", { names: ["cp-1"], create, ...change() })).toThrow(message));
});

test("staticMachines refers to VirtualMachines if it gets an Output", () => {
  const machine = { name: "cp-1", address: pulumi.output("192.0.2.11"), hostKey: "" };
  expect(() => staticMachines([machine], {})).toThrow(/machines\[0\]\.address: .* use VirtualMachines/);
});

test.each([
  ["an address from a resource", true, (vm) => [{ address: vm.id }]],
  ["dependsOn", true, (vm) => [{}, { dependsOn: [vm] }]],
  ["an instanceId", false, (vm) => [{ instanceId: vm.id }, { dependsOn: vm }]],
  ["a secret address", false, () => [{ address: pulumi.secret("192.0.2.11") }]],
])("a machine with %s gets the warning about instanceId: %s", async (_, isWarned, describe) => {
  const warn = vi.spyOn(pulumi.log, "warn").mockResolvedValue();
  await run(() => {
    const [fields, opts] = describe(newVm());
    return warnOfMissingIds([{ name: "cp-1", address: "192.0.2.11", ssh: { hostKey: "" }, ...fields }], opts);
  });
  expect(`${warn.mock.calls}`.includes("have no instanceId: cp-1")).toBe(isWarned);
});

test.each([
  [undefined, true],
  [{ mode: "preinstalled" }, false],
])("a cluster on VMs with install: %j gets the warning about install: %s", async (install, isWarned) => {
  const warn = vi.spyOn(pulumi.log, "warn").mockResolvedValue();
  await run(() => {
    const { machines } = new VirtualMachines("vms", {
      names: ["cp-1", "cp-2", "cp-3"],
      create: ({ name, index, opts }) => ({
        vm: new pulumi.CustomResource("test:index:Vm", name, {}, opts),
        address: `192.0.2.1${index}`,
      }),
    });
    const controlPlanes = machines.map((machine) => ({ ...machine, zone: "a" }));
    new KubeadmCluster("prod", {
      kubernetesVersion: "1.37.2",
      controlPlanes,
      controlPlaneEndpoint: "192.0.2.9:6443",
      install,
    });
  });
  expect(`${warn.mock.calls}`.includes("install is not set")).toBe(isWarned);
});
