import { expect, test } from "vitest";
import { labConfig } from "../../../../support/fixtures";
import { problems } from "../../../../support/problems";
import { problem, report } from "./expected";

const withPools = (workerPools: object[]) => ({ ...labConfig, machines: { ...labConfig.machines, workerPools } });

test("reports every invalid name, label and taint of the worker pools", () => {
  const pool = (rest: object) => ({ name: "general", machines: [], ...rest });
  const workerPools = [
    pool({ labels: { "kubeadm-ha/pool": "x", "a b": "c", disk: "fast ssd" } }),
    pool({
      taints: [
        { key: "gpu", effect: "NoSchedule" },
        { key: "gpu", value: "yes", effect: "NoSchedule" },
        { key: "gpu", effect: "NoExecute" },
        { key: "/gpu", value: "*", effect: "NoExecute" },
      ],
    }),
    pool({ name: "GPU", machines: [{ name: "cp-1", address: "10.89.40.21" }] }),
  ];
  expect(problems(withPools(workerPools))).toEqual(
    report([
      problem("machines.workerPools[0].labels.a b", '"a b"', "not a valid key"),
      problem("machines.workerPools[0].labels.disk", '"fast ssd"', "not a valid value"),
      problem("machines.workerPools[0].labels.kubeadm-ha/pool", "set automatically", "remove"),
      problem("machines.workerPools[1].name", '"general"', "already used by machines.workerPools[0]"),
      problem("machines.workerPools[1].taints[1]", "same key and effect", "taints[0]"),
      problem("machines.workerPools[1].taints[3].key", '"/gpu"', "not a valid key"),
      problem("machines.workerPools[1].taints[3].value", '"*"', "not a valid value"),
      problem("machines.workerPools[2].machines[0].name", '"cp-1"', "already used by machines.controlPlanes[0]"),
      problem("machines.workerPools[2].name", '"GPU"', "not a DNS label"),
    ]),
  );
  expect(problems(withPools([pool({ taints: [{ key: "a", effect: "Never" }] })])).join("\n")).toMatch(
    problem("machines.workerPools[0].taints[0].effect", '"Never"', "NoSchedule, PreferNoSchedule, NoExecute"),
  );
});
