import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { checkConfig, parsed } from "../../../stacks/program/config";
import { labConfig } from "../../support/fixtures";
import { only, problems } from "../../support/problems";
import { problemAt } from "./problem-line";

const withCluster = (cluster: object) => ({ ...labConfig, cluster: { ...labConfig.cluster, ...cluster } });
const withMachines = (machines: object) => ({ ...labConfig, machines: { ...labConfig.machines, ...machines } });

describe("schema validation", () => {
  test.each([
    [
      "a version without quotes",
      withCluster({ kubernetesVersion: 1.36 }),
      problemAt("cluster.kubernetesVersion", "number 1.36", "in quotes"),
    ],
    [
      "an unquoted value that loses its trailing zero in YAML",
      withMachines({ ...parse("loadBalancers: [{ name: lb-1, address: 10.89.40.10, zone: 2.10 }]") }),
      problemAt("machines.loadBalancers[0].zone", "number 2.1 ", "in quotes"),
    ],
    [
      "a boolean flag value without quotes",
      withCluster({ apiServer: { extraArgs: { profiling: false } } }),
      problemAt("cluster.apiServer.extraArgs.profiling", "false", "wrong type", "in quotes"),
    ],
    ["a missing cluster key", { machines: labConfig.machines }, problemAt("cluster", "missing", "object")],
    [
      "an unknown machine source",
      withMachines({ source: "vsphere" }),
      problemAt("machines.source", "not allowed", "lab, static, aws"),
    ],
    [
      "an unknown CNI",
      withCluster({ cni: "calico" }),
      problemAt("cluster.cni", '"calico"', "not allowed", "flannel, none"),
    ],
    [
      "an unknown top-level key",
      { ...labConfig, color: "blue" },
      problemAt("color", "unknown key", "machines, cluster, authorities, importedKeys, giveUp, sshPrivateKey"),
    ],
  ])("rejects %s", (_, raw, problem) => expect(only(raw)).toEqual(problem));
});

describe("a key that was set without --path", () => {
  const { cluster, machines } = labConfig;
  test.each([
    ["cluster.kubernetesVersion", "1.36.3", "--path cluster.kubernetesVersion 1.36.3"],
    ["cluster.install.containerdVersion", "2.10", "--path cluster.install.containerdVersion 2.10"],
    ["machines.controlPlanes[0].name", "cp 1", "--path 'machines.controlPlanes[0].name' 'cp 1'"],
    ["cluster.install", { mode: "packages" }, "--path cluster.install.<key> <value>"],
    ["authorities.etcd.certificate", "PEM\n", "--path authorities.etcd.certificate < FILE"],
    ["authorities.etcd.privateKey", "secret", "--secret --path authorities.etcd.privateKey < FILE"],
  ])("is reported with the commands that fix it: %s", (key, value, command) => {
    const name = key.includes("[") ? `'${key}'` : key;
    const problem = only({ cluster, machines, [key]: value });
    expect(problem).toEqual(problemAt(key, "without --path", `"${key.split(".")[0]}"`));
    expect(problem.split("run: ")[1]).toBe(`pulumi config rm ${name} && pulumi config set ${command}`);
  });

  test("is not also reported as missing", () => {
    expect(only({ machines, "cluster.kubernetesVersion": "1.36.3" })).toEqual(
      problemAt("cluster.kubernetesVersion", "without --path"),
    );
    const keys = { "machines.source": "lab", "machines.subnet": "10.0.0.0/8", "cluster.kubernetesVersion": "1.36.3" };
    expect(problems({ machines, cluster: {}, ...keys })).toHaveLength(4);
  });

  test("is reported as unknown if it does not start with a top-level key", () => {
    expect(only({ ...labConfig, "color.blue": "1" })).toEqual(problemAt("color.blue", "unknown key", "machines, "));
  });
});

test("reports invalid JSON as a problem with its path, without a stack trace", () => {
  const [raw, unread] = parsed([
    ["machines", "{not json"],
    ["cluster", JSON.stringify({ kubernetesVersion: "1.29.1" })],
    ["sshPrivateKey", "text"],
  ]);
  expect(raw).toEqual({ cluster: { kubernetesVersion: "1.29.1" }, sshPrivateKey: "text" });
  expect(() => checkConfig(raw, unread)).toThrow(
    /has 1 problem;.*\n {2}machines: is not valid JSON \(.*\);.*'pulumi config set --path machines\.<key> <value>'$/,
  );
});
