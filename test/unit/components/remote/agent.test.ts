import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { KubeadmHosts, LoadBalancers } from "../../../../components";
import { agentProblems } from "../../../../components/remote/agent";
import { environmentProblems } from "../../../../stacks/program/checks";

const directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-"));
const place = (name: string) => join(directory, name);
const messages = (socket?: string) => agentProblems({ SSH_AUTH_SOCK: socket }).map(({ message }) => message);

afterEach(() => vi.unstubAllEnvs());

test("accepts an unset or empty SSH_AUTH_SOCK", () => {
  expect(messages()).toEqual([]);
  expect(messages("")).toEqual([]);
});

test("accepts an agent socket that accepts connections", async () => {
  const server = createServer().listen(place("live"));
  await once(server, "listening");
  expect(messages(place("live"))).toEqual([]);
  server.close();
});

test("reports an agent socket that is missing, is not a socket, is inaccessible or is stale", async () => {
  const expectProblem = (socket: string, problem: string) => {
    const found = messages(socket);
    expect(found).toEqual([expect.stringContaining(`"${socket}" ${problem}`)]);
    expect(found[0]).toContain("unset SSH_AUTH_SOCK");
  };
  expectProblem(place("gone"), "does not exist");
  writeFileSync(place("file"), "");
  expectProblem(place("file"), "is not a socket");
  expectProblem(join(place("file"), "agent"), "is not accessible (ENOTDIR)");
  const script = 'require("node:net").createServer().listen(process.argv[1], () => console.log("up"))';
  const agent = spawn(process.execPath, ["-e", script, place("dead")], { stdio: ["ignore", "pipe", "ignore"] });
  await once(agent.stdout, "data");
  agent.kill("SIGKILL");
  await once(agent, "exit");
  expectProblem(place("dead"), "does not accept connections (ECONNREFUSED)");
});

test("the program and the components report a missing agent socket with their other validation problems", () => {
  vi.stubEnv("SSH_AUTH_SOCK", place("gone"));
  expect(environmentProblems()).toMatchObject([{ path: "SSH_AUTH_SOCK", keys: ["SSH_AUTH_SOCK"] }]);
  const line = /\n {2}SSH_AUTH_SOCK: ".*gone" does not exist/;
  const install = { mode: "preinstalled" } as const;
  expect(() => new KubeadmHosts("hosts", { kubernetesVersion: "1.0", install })).toThrow(line);
  expect(() => new LoadBalancers("api", { machines: [], controlPlanes: [], caCertificate: "" })).toThrow(line);
});
