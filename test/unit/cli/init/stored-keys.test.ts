import { readdirSync } from "node:fs";
import { beforeEach, expect, test, vi } from "vitest";
import * as prompt from "../../../../cli/lib/prompt";
import { hostList, startCannedMachines } from "../../../support/canned-machines";
import { runCli } from "../../../support/cli";
import { enterProject } from "../../../support/project-folder";
import { Sandbox } from "../../../support/shell/sandbox";
import type { Sshd } from "../../../support/sshd";

let home: Sandbox;
let machines: Sshd[];
let printed: () => string;
let personalKey: string;

beforeEach(async () => {
  home = new Sandbox({ pulumi: '[ "$1" != config ] || cat >>$there/secrets' });
  home.write("secrets", "");
  machines = await startCannedMachines(3, home);
  for (const machine of machines) machine.authorize(machines[0].privateKey);
  personalKey = `${home.there}/.ssh/id_ed25519`;
  home.write(".ssh/id_ed25519", machines[0].privateKey, 0o600);
  printed = enterProject(home);
});

/** `answer` is the reply to every question. Without it, there is no terminal. */
function init(answer?: boolean, ...flags: string[]) {
  vi.spyOn(prompt, "isTerminal").mockReturnValue(answer !== undefined);
  vi.spyOn(prompt, "confirm").mockResolvedValue(answer);
  return runCli("init", `--ssh=${hostList(machines)}`, `--backup-key=age1${"q".repeat(58)}`, ...flags);
}

function expectStored(): void {
  expect(home.read("secrets")).toContain(machines[0].privateKey);
  expect(printed()).toContain(`Stored the private key ${personalKey} in stacks/Pulumi.prod.yaml`);
  expect(printed()).toContain("use a key that opens only this cluster");
}

test("no key is stored if the agent works, although the key is also in ~/.ssh", async () => {
  expect(await init(true)).toBe(0);
  expect(home.read("secrets")).toBe("");
  expect(printed()).not.toContain("private key");
  expect(prompt.confirm).not.toHaveBeenCalled();
});

test("--identity stores its key without a question, and says so", async () => {
  expect(await init(false, `--identity=${personalKey}`)).toBe(0);
  expectStored();
});

test("without an agent, the key is stored after a question", async () => {
  vi.stubEnv("SSH_AUTH_SOCK", undefined);
  await expect(init(false)).rejects.toThrow(/nothing was written.*ssh-add.*--identity/);
  expect([home.read("secrets"), readdirSync(".")]).toEqual(["", ["Pulumi.yaml", "node_modules"]]);
  expect(await init(true)).toBe(0);
  expect(prompt.confirm).toHaveBeenLastCalledWith(expect.stringContaining(personalKey));
  expectStored();
});

test("without an agent and a terminal, the key is stored with a warning", async () => {
  vi.stubEnv("SSH_AUTH_SOCK", undefined);
  expect(await init()).toBe(0);
  expect(printed()).toContain(`warning: the stack will contain the private key ${personalKey}`);
  expectStored();
});
