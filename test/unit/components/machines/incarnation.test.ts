import { expect, test } from "vitest";
import { type MachineArgs, staticMachines } from "../../../../components";
import { instanceOf } from "../../../../components/machine-spec/machine";
import { machineShapeProblems } from "../../../../components/machine-spec/schema";
import { hostKey, sshKey } from "../../../support/fixtures";

const create = (): MachineArgs =>
  staticMachines([{ name: "cp-1", address: "192.0.2.11", hostKey }], { privateKey: sshKey })[0];

test("a machine with the deprecated incarnation is valid, and is identified by it", () => {
  const machine = { name: "cp-1", address: "192.0.2.11", incarnation: "i-1", ssh: { privateKey: sshKey, hostKey } };
  expect(machineShapeProblems([{ path: "controlPlanes[0]", ...machine }])).toEqual([]);
  expect(instanceOf(machine)).toBe("i-1");
});

test("a static machine exposes its instance ID as incarnation", () => {
  expect(create().incarnation).toBe(`192.0.2.11 ${hostKey}`);
});

test.each(["incarnation", "instanceId"])("%s overrides the ID of a static machine, in a copy and in place", (key) => {
  expect(instanceOf({ ...create(), [key]: "i-2" })).toBe("i-2");
  expect(instanceOf(Object.assign(create(), { [key]: "i-2" }))).toBe("i-2");
});
