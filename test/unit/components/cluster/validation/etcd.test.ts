import { expect, test } from "vitest";
import { checkConfig } from "../../../../../stacks/program/config";
import { labConfig } from "../../../../support/fixtures";
import { lines, problem } from "./expected";

function problems(machines: object, cluster: object): string[] {
  try {
    checkConfig({
      machines: { ...labConfig.machines, ...machines },
      cluster: { ...labConfig.cluster, ...cluster },
    });
  } catch (error) {
    return (error as Error).message
      .split("\n")
      .slice(1)
      .map((line) => line.trim());
  }
  return [];
}

const machines = (count: number) =>
  Array.from({ length: count }, (_, i) => ({ name: `etcd-${i + 1}`, address: `10.89.40.${21 + i}` }));

test.each([3, 5, 7])("accepts %i etcd machines", (count) => {
  expect(problems({ etcd: machines(count) }, {})).toEqual([]);
});

test.each([1, 2, 4, 6, 9])("rejects %i etcd machines", (count) => {
  expect(problems({ etcd: machines(count) }, {})).toEqual(
    lines(problem("machines.etcd", `${count} etcd`, "3, 5 or 7")),
  );
});

test("rejects an etcd machine with the name and address of a control-plane node", () => {
  const [, ...others] = machines(3);
  expect(problems({ etcd: [{ name: "cp-1", address: "10.89.40.11" }, ...others] }, {})).toEqual(
    lines(
      problem("machines.etcd[0].address", '"10.89.40.11"', "already used by machines.controlPlanes[0]"),
      problem("machines.etcd[0].name", '"cp-1"', "already used by machines.controlPlanes[0]"),
    ),
  );
});

test("rejects a patch of the etcd static pod if etcd is external", () => {
  expect(problems({ etcd: machines(3) }, { patches: [{ target: "etcd", patch: "{}" }] })).toEqual(
    lines(problem("cluster.patches[0].target", '"etcd"', "cannot be patched", "etcd.extraArgs")),
  );
});

test.each([
  [{ heartbeatInterval: 300 }, "electionTimeout", ["1000 ms", "too short", "300 ms", "5 times"]],
  [{ electionTimeout: 60000 }, "electionTimeout", ["60000 ms", "too long", "50000 ms"]],
  [{ snapshotCount: 0 }, "snapshotCount", ["0", "greater than 0"]],
  [{ quotaBackendBytes: "8G" }, "quotaBackendBytes", ['"8G"', "wrong type", "number"]],
  [{ autoCompactionMode: "revision" }, "autoCompactionRetention", ["missing", "together"]],
  [{ autoCompactionRetention: "8h" }, "autoCompactionMode", ["missing", "together"]],
  [
    { autoCompactionMode: "revision", autoCompactionRetention: "8h" },
    "autoCompactionRetention",
    ['"8h"', "number of revisions"],
  ],
  [
    { autoCompactionMode: "periodic", autoCompactionRetention: "1000" },
    "autoCompactionRetention",
    ['"1000"', "positive duration"],
  ],
  [{ dataDir: "data/etcd" }, "dataDir", ['"data/etcd"', "absolute path"]],
  [{ dataDir: "/data/../etcd" }, "dataDir", ['"/data/../etcd"', "absolute path"]],
  [{ extraArgs: { "snapshot-count": "5" } }, "extraArgs.snapshot-count", ["use snapshotCount"]],
  [{ extraArgs: { "initial-cluster-state": "new" } }, "extraArgs.initial-cluster-state", ["membership", "remove"]],
  [{ extraArgs: { "client-cert-auth": "false" } }, "extraArgs.client-cert-auth", ["TLS", "remove"]],
])("rejects the etcd settings %j", (etcd, key, keywords) => {
  expect(problems({}, { etcd })).toEqual(lines(problem(`cluster.etcd.${key}`, ...keywords)));
});

test("accepts valid settings for both stacked and external etcd", () => {
  const etcd = {
    heartbeatInterval: 250,
    electionTimeout: 2500,
    quotaBackendBytes: 8589934592,
    autoCompactionMode: "periodic",
    autoCompactionRetention: "30m",
    snapshotCount: 50000,
    dataDir: "/data/etcd",
    extraArgs: { "listen-metrics-urls": "http://0.0.0.0:2381", "log-level": "warn" },
  };
  expect(problems({}, { etcd })).toEqual([]);
  expect(problems({ etcd: machines(3) }, { etcd })).toEqual([]);
});
