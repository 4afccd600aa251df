import { beforeAll, expect, test } from "vitest";
import { InstallMode, KubeadmHosts, type KubeadmHostsArgs } from "../../../../components";
import { hostKey, sshKey } from "../../../support/fixtures";
import { type Registration, recordProgram, resolved } from "../../../support/pulumi/graph";
import { runStep } from "../../../support/shell/run-step";
import { errorLines, problem, report } from "./validation/expected";

const ssh = { privateKey: sshKey, hostKey };
const machine = (name: string, host: number) => ({ name, address: `10.0.0.${host}`, ssh });
const args = {
  kubernetesVersion: "1.36.3",
  controlPlanes: [machine("cp-1", 1)],
  workers: [machine("node-1", 2)],
  install: { mode: InstallMode.Packages },
};

let graph: Registration[];
let ready: { value: string[]; secret: boolean };

beforeAll(async () => {
  graph = await recordProgram(
    async () => {
      ready = await resolved(new KubeadmHosts("nodes", args).ready);
    },
    { config: {}, preview: true },
  );
});

test("KubeadmHosts only prepares the machines and installs their software, on all machines in parallel", () => {
  expect(graph.map((r) => `${r.parent} > ${r.type} ${r.name}`).sort()).toEqual([
    " > kubeadm-ha:index:KubeadmHosts nodes",
    "nodes > kubeadm-ha:index:Host nodes-cp-1",
    "nodes > kubeadm-ha:index:Host nodes-node-1",
    "nodes > kubeadm-ha:index:Software nodes-cp-1",
    "nodes > kubeadm-ha:index:Software nodes-node-1",
    "nodes-cp-1 > command:remote:Command nodes-cp-1-prepare",
    "nodes-cp-1 > command:remote:Command nodes-cp-1-stage",
    "nodes-node-1 > command:remote:Command nodes-node-1-prepare",
    "nodes-node-1 > command:remote:Command nodes-node-1-stage",
  ]);
  expect(graph.find((r) => r.name === "nodes-node-1-stage")?.dependencies).toEqual(["nodes-node-1-prepare"]);
  expect(ready).toEqual({ value: ["cp-1", "node-1"], secret: false });
});

test("only control-plane nodes pull the control-plane images", () => {
  const input = (name: string) => String(graph.find((r) => r.name === name)?.clear.stdin);
  expect(input("nodes-cp-1-stage")).toContain("input/software/images.env");
  expect(input("nodes-node-1-stage")).not.toContain("input/software/images.env");
});

test("skips the installation on a machine that a different tool has joined to a cluster", () => {
  expect(graph.find((r) => r.name === "nodes-cp-1-stage")?.clear.stdin).toContain('"$dir"/input/leave-nodes');
  const { status, stderr } = runStep("host/install.sh", {
    args: ["1.36.3", "preinstalled"],
    input: { "leave-nodes": "", "software/way": "preinstalled\n" },
    files: { "kubelet.conf": "the kubeconfig of a node" },
  });
  expect(stderr).toMatch(/already a node.*tool that joined it/);
  expect(status).toBe(0);
});

test("reports all invalid arguments at once, using KubeadmHosts' own argument names", () => {
  const create = (other: Partial<KubeadmHostsArgs>) => () => new KubeadmHosts("nodes", { ...args, ...other });
  const invalid = create({
    kubernetesVersion: "1.19.4",
    workers: [machine("cp-1", 300)],
    install: { mode: InstallMode.Bundle, source: "bundle", sha256: "a".repeat(64) },
  });
  expect(errorLines(invalid)).toEqual(
    report(
      [
        problem("install.source", '"bundle"', "absolute directory", "URL"),
        problem("kubernetesVersion", '"1.19.4"', "not a supported", "1.35.x, 1.36.x, 1.37.x"),
        problem("workers[0].address", '"10.0.0.300"', "neither an IP address nor a DNS name"),
        problem("workers[0].name", '"cp-1"', "already used by controlPlanes[0]"),
      ],
      'KubeadmHosts "nodes"',
    ),
  );
  expect(create({ controlPlanes: [], workers: undefined })).toThrow(
    problem("controlPlanes", "workers", "empty", "at least 1"),
  );
});

test("a cluster rejects a node that KubeadmHosts prepared, instead of treating it as an interrupted join", () => {
  const { status, stderr } = runStep("host/install.sh", {
    args: ["1.36.3", "bundle"],
    input: { "software/way": "bundle\n" },
    files: { "kubelet.conf": "the kubeconfig of a node", "state/started": "", "state/for-others": "" },
  });
  expect(stderr).toMatch(/cluster that kubeadm-ha did not create/);
  expect(status).toBe(1);
});
