import { afterEach, expect, test, vi } from "vitest";
import { AwsMachines } from "../../../../../components/machines/aws/aws";
import * as sdk from "../../../../../components/util/sdk-internals";
import { commandAndTls, record } from "../../../../support/pulumi/record";

const zones = ["eu-central-1a", "eu-central-1b", "eu-central-1c"];
const controlPlanes = [1, 2, 3].map((i) => ({ name: `cp-${i}` }));
const args = { cluster: "prod", zones, controlPlanes, networkLoadBalancer: {}, sshCidrs: ["10.0.0.0/16"] };
const types = "kubeadm-ha:index:AwsMachines$kubeadm-ha:index:AwsInstance";
const recorded = {
  id: "i-old",
  number: 1,
  revision: "",
  image: "ubuntu-24.04",
  firstKey: "KEY",
  keepsFirstKey: true,
  resources: [],
};

afterEach(() => vi.restoreAllMocks());

/** Updates a stack in which release 0.4 has created cp-1 as i-old. `id` is the instance's ID after this update. */
async function update(changes, { id = "i-old", stored = undefined } = {}) {
  vi.spyOn(sdk, "storedOutputs").mockResolvedValue([
    [`urn:pulumi:test::kubeadm-ha::${types}::aws-cp-1`, {}],
    [`urn:pulumi:test::kubeadm-ha::${types}$aws:ec2/instance:Instance::aws-cp-1`, { id: "i-old" }],
  ]);
  const answer = await commandAndTls();
  const resource = (type, name, inputs) =>
    name === "aws-cp-1-vm-record"
      ? { record: stored }
      : { ...inputs, ...answer(type, name, inputs), ...(name === "aws-cp-1" && { id, ami: "ami-1" }) };
  let hostKey = "";
  const program = async () => {
    hostKey = await sdk.knownValue(new AwsMachines("aws", { ...args, ...changes }).machines[0].ssh.hostKey);
  };
  const all = await record(
    program,
    { config: {} },
    { resource, call: () => ({ id: "ami-2", architecture: "x86_64" }) },
  );
  const count = (type) =>
    all.filter((each) => each.getName().startsWith("aws-cp-1") && each.getType().endsWith(type)).length;
  return { hostKey, steps: count(":Command"), isOutdated: count(":PendingReplacement") > 0 };
}

test("an instance of an earlier release keeps its host key, and a newer AMI does not outdate it", async () => {
  expect(await update({})).toEqual({ hostKey: "ssh-ed25519 aws-cp-1-host-key", steps: 0, isOutdated: false });
});

test("it stays reachable if a failed replacement has only replaced the key's resource", async () => {
  expect(await update({}, { stored: recorded })).toMatchObject({ hostKey: "KEY", steps: 0 });
});

test("its successor gets a key that is not in the user data", async () => {
  const result = await update({ revision: "2" }, { id: "i-new", stored: recorded });
  expect(result).toEqual({ hostKey: "ssh-ed25519 aws-cp-1-final-key", steps: 2, isOutdated: false });
});

test.each([
  [{ revision: "2" }, true, undefined],
  [{ amiId: "ami-1" }, false, undefined],
  [{ amiId: "ami-2" }, true, undefined],
  [{ image: "debian-13" }, true, recorded],
  [{ revision: "2", controlPlanes: controlPlanes.map((each) => ({ ...each, revision: "" })) }, false, recorded],
])("with %j, it is outdated: %s", async (changes, isOutdated, stored) => {
  expect(await update(changes, { stored })).toMatchObject({ isOutdated });
});
