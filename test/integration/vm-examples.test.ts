import { expect, test } from "vitest";
import { exampleConfig, runExample } from "../support/pulumi/preview";
import { commandAndTls, record } from "../support/pulumi/record";
import { unpackedJson } from "../support/shell/unpacked";

// The examples for Hetzner and Proxmox, with their real SDKs and mock providers.

const names = ["cp-1", "cp-2", "cp-3", "general-1", "general-2"];

/** What the inputs of a control-plane VM need, to avoid the providers' traps. */
const hetzner = [/"placementGroupId":\d/, /private-network\.service/];
const proxmox = [/"cdrom":\{"fileId":"none"\}/];

test.each([
  ["hetzner", "Server", "Server", "10.0.0.10", "image", "serverType", hetzner],
  ["proxmox", "VmLegacy", "FileLegacy", "192.0.2.10", "disks", "memory", proxmox],
])("%s creates five VMs and joins them", async (example, vmType, dataType, endpoint, image, size, needs) => {
  const ours = await commandAndTls();
  let count = 0;
  const resource = (type, name, inputs) =>
    /^(hcloud|proxmoxve):/.test(type)
      ? { ...inputs, id: ++count, ipv4: "203.0.113.200", ipv4Address: `203.0.113.${count}` }
      : ours(type, name, inputs);
  const all = await record(
    () => runExample(example),
    { config: exampleConfig(example) },
    { resource, call: () => ({}) },
  );
  const find = (type, name) => all.find((each) => each.getType().endsWith(`:${type}`) && each.getName() === name);
  const inputs = (type, name) => unpackedJson(find(type, name).getObject().toJavaScript());
  for (const name of names) {
    const vm = find(vmType, name);
    expect(vm.getDeletebeforereplace()).toBe(true);
    expect(vm.getIgnorechangesList()).toContain(image);
    expect(vm.getIgnorechangesList()).not.toContain(size);
    // Only a secret has this wrapper.
    expect(inputs(dataType, name)).toMatch(new RegExp(`"value":"(Content-Type.*)?#cloud-config\\\\nhostname: ${name}`));
    expect(inputs(dataType, name)).not.toContain("final-key");
    expect(inputs("Command", `prod-${name}-join`)).toMatch(new RegExp(`"hostKey":"[^"]*${name}-final-key"`));
    expect(`${find("Command", `prod-${name}-leave`).getDependenciesList()}`).toContain(`:${vmType}::${name}`);
  }
  for (const pattern of needs) expect(inputs(vmType, "cp-1")).toMatch(pattern);
  expect(inputs("Command", "prod-init")).toContain(`${endpoint}:6443`);
});
