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

const pool = (settings: object) => ({ name: "gpu", machines: [], ...settings });
const withKubelets = (cluster: object, own: object) => ({
  ...withPools([{ name: "general", machines: [] }, pool({ kubelet: own })]),
  cluster: { ...labConfig.cluster, kubelet: cluster },
});

test.each([
  ["maxPod", { maxPod: 10 }, "did you mean maxPods"],
  ["maxPods", { maxPods: "many" }, '"many"'],
  ["featureGates.Unknown", { featureGates: { Unknown: true } }, "not a feature gate"],
  ["serverTLSBootstrap", { serverTLSBootstrap: false }, "security.kubeletServingCertificates"],
  ["address", { address: "10.89.40.21" }, "0.0.0.0"],
])("a pool's kubelet.%s is validated like the cluster's", (field, kubelet, keyword) => {
  expect(problems(withKubelets({}, kubelet))).toEqual(
    report([problem(`machines.workerPools[1].kubelet.${field}`, keyword)]),
  );
});

test("a pool's kubelet settings are validated together with the cluster's", () => {
  const reserved = { kubeReserved: { cpu: "1" } };
  expect(problems(withKubelets(reserved, { cpuManagerPolicy: "static" }))).toEqual([]);
  expect(problems(withKubelets({ imageGCLowThresholdPercent: 70 }, { imageGCHighThresholdPercent: 60 }))).toEqual(
    report([problem("machines.workerPools[1].kubelet.imageGCLowThresholdPercent", "70", "60")]),
  );
  expect(problems(withKubelets({ maxPod: 1 }, reserved))).toEqual(report([problem("cluster.kubelet.maxPod")]));
});

test("a package must have a plain name, and may not replace the node's software", () => {
  const refused = [
    "nfs-common=1:2.6",
    "curl-",
    "-y",
    "a b",
    "lib*",
    "driver.rpm",
    "/usr/bin/x",
    "kubelet",
    "docker.io",
  ];
  for (const name of refused) {
    const install = { mode: "packages", extraPackages: ["g++", "perl-Net-DNS", name] };
    const config = { ...withPools([pool({ extraPackages: [name] })]), cluster: { ...labConfig.cluster, install } };
    expect(problems(config)).toEqual(
      report([
        problem("cluster.install.extraPackages[2]", `"${name}"`),
        problem("machines.workerPools[0].extraPackages[0]", `"${name}"`),
      ]),
    );
  }
});
