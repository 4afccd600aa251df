import { readdirSync, rmSync } from "node:fs";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { targetOfFlags } from "../../../../cli/check/listed-machines";
import { hostList, startCannedMachines } from "../../../support/canned-machines";
import { runCli } from "../../../support/cli";
import { Sandbox } from "../../../support/shell/sandbox";
import { newSshKey } from "../../../support/ssh-key";
import type { Sshd } from "../../../support/sshd";

let machines: Sshd[];
let home: Sandbox;
let printed: string;

const flags = () => ({ ssh: [hostList(machines.slice(0, 3))], "virtual-ip": "192.0.2.10" });
const run = (...args: string[]) => runCli("check", `--ssh=${flags().ssh}`, "--virtual-ip=192.0.2.10", ...args);

beforeEach(async () => {
  home = new Sandbox({ pulumi: "touch $there/pulumi-ran; exit 1" });
  vi.stubEnv("PATH", `${home.there}/bin:${process.env.PATH}`);
  machines = await startCannedMachines(4, home);
  printed = "";
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    printed += text;
    return true;
  });
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(home.there, { recursive: true });
});

test("checks the listed machines without Pulumi, and writes no file", async () => {
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  process.chdir(home.there);
  expect(await run(`--workers=${hostList(machines.slice(3))}`)).toBe(0);
  expect(printed).toBe("Checked 4 machines: 0 errors, 0 warnings.\n");
  expect(readdirSync(home.there).sort()).toEqual([".ssh", "bin"]);
});

test("reports a problem in the same JSON as for a stack", async () => {
  machines[1].forcedCommand += " '== swap 1' 'error: swap is on' '== end'";
  expect(await run("--output=json")).toBe(1);
  expect(JSON.parse(printed)).toMatchObject({
    ok: false,
    machines: ["node0", "node1", "node2"],
    problems: [{ machine: "node1", check: "swap", severity: "error" }],
  });
});

test("assumes the library's defaults instead of the settings with which init would avoid a problem", async () => {
  const { install, podCidr, kubeProxy } = (await targetOfFlags(flags())).options;
  expect([install?.mode ?? "preinstalled", podCidr, kubeProxy]).toEqual(["preinstalled", undefined, undefined]);
});

test("uses the given settings and version", async () => {
  home.write("settings.yaml", "install: { mode: packages }");
  const given = { ...flags(), settings: `${home.there}/settings.yaml`, "kubernetes-version": "1.36.3" };
  expect((await targetOfFlags(given)).options).toMatchObject({
    install: { mode: "packages" },
    kubernetesVersion: "1.36.3",
    loadBalancer: { virtualAddress: "192.0.2.10" },
  });
});

test("runs nothing on a machine with an unknown host key, unless the key is accepted", async () => {
  home.write(".ssh/known_hosts", "");
  await expect(run()).rejects.toThrow("host keys were not accepted");
  expect(machines[0].commands).toEqual([]);
  expect(await run("--accept-new-host-keys")).toBe(0);
});

test("runs nothing on a machine whose host key has changed", async () => {
  home.write(".ssh/known_hosts", home.read(".ssh/known_hosts").replace(machines[0].login.hostKey, newSshKey().public));
  await expect(run("--accept-new-host-keys")).rejects.toThrow(/host key/i);
  expect(machines[0].commands).toEqual([]);
});

test("refuses a flag that would have no effect", async () => {
  await expect(run("--stack=prod")).rejects.toThrow("--stack cannot be used with --ssh");
  await expect(run("--cluster=blue")).rejects.toThrow("--cluster cannot be used with --ssh");
  await expect(runCli("check", "--workers=a")).rejects.toThrow("--workers needs --ssh");
});
