import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { afterEach, beforeEach, describe, expect, type MockInstance, test, vi } from "vitest";
import type { MachineArgs } from "../../../../components";
import { runOn } from "../../../../components/remote/run-on";
import { hostKey, sshKey } from "../../../support/fixtures";
import { record } from "../../../support/pulumi/record";
import { shell } from "../../../support/shell/shell";

const rsa = "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAAAAQE=";
let printed: MockInstance;

// Without a Pulumi engine, the SDK prints its warnings to the console.
beforeEach(() => {
  printed = vi.spyOn(console, "warn").mockImplementation(() => {});
});
afterEach(() => printed.mockRestore());

/** Returns the warnings of a Pulumi program with two Commands per machine. The first Command prints `stdout`. */
async function warnings(logins: () => Partial<MachineArgs["ssh"]>[], { stdout = "", preview = false } = {}) {
  const program = () => {
    for (const [i, ssh] of logins().entries()) {
      const machine = { name: `m-${i}`, address: "192.0.2.1", ssh: { privateKey: sshKey, hostKey, ...ssh } };
      for (const name of ["first", "second"])
        runOn("prepareHost", `${name}-${i}`, { machine, args: [], input: {}, deadline: 60 }, {});
    }
  };
  const resource = (_: string, name: string) => ({ stdout: name.startsWith("first") ? stdout : "" });
  await record(program, { config: {}, preview }, { resource, call: () => ({}) });
  // The mocks have answered, but callbacks of outputs may still be queued.
  await setImmediate();
  return printed.mock.calls.map(([text]) => text);
}

describe("a step's warning", () => {
  const warned = () => shell("warn 'containerd is old'; report 'all is well'", {}).stdout;

  test("becomes a Pulumi warning", async () => {
    expect(await warnings(() => [{}], { stdout: warned() })).toEqual([expect.stringMatching(/ containerd is old$/)]);
  });

  test("is not repeated from the state in a later update", async () => {
    const yesterday = new Date(Date.now() - 86_400_000).toISOString().replace(/\.\d+/, "");
    expect(await warnings(() => [{}], { stdout: warned().replaceAll(/^\[\S+\]/gm, `[${yesterday}]`) })).toEqual([]);
  });
});

describe("the preview warns about an RSA host key", () => {
  test.each([
    ["a string", () => rsa],
    ["an output", () => pulumi.secret(rsa)],
  ])("once per machine, given as %s", async (_, key) => {
    const found = await warnings(() => [{}, { hostKey: key() }], { preview: true });
    expect(found).toEqual([expect.stringMatching(/hostKey of machine m-1 is an RSA key.*ssh_host_ed25519_key\.pub/)]);
  });

  test("once for a bastion", async () => {
    const proxy = { host: "192.0.2.9", privateKey: sshKey, hostKey: rsa };
    const found = await warnings(() => [{ proxy }, { proxy }], { preview: true });
    expect(found).toEqual([expect.stringContaining("bastion is an RSA key")]);
  });
});
