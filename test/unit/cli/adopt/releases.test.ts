import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { listMachines, machineLists } from "../../../../cli/adopt/own/machine-list";
import { recoverSettings } from "../../../../cli/adopt/own/settings";
import { parseSettings } from "../../../../cli/lib/backups/archive";
import { nodeFacts } from "../../../../cli/lib/facts/node";
import type { Any } from "../../../support/model";
import { root } from "../../../support/place";
import { installedFiles, stepInputs } from "../../../support/releases/installed-files";
import { readFixture, releases } from "../../../support/releases/releases";

// `adopt` also reads machines that an earlier release has configured. If a default or a format changes and a test here
// fails, keep the earlier value in the parser.

const controlPlaneRole = "node-role.kubernetes.io/control-plane";
const controlPlane = {
  metadata: { name: "cp-1", labels: { [controlPlaneRole]: "" } },
  spec: { taints: [{ key: controlPlaneRole }] },
  status: {},
};

const machine = (role: string, name: string, address: string, inputs) => ({
  role,
  entry: { name, address },
  files: installedFiles(inputs),
});

/** The objects that kubeadm creates from a configuration file. */
function clusterFrom(kubeadmYaml: string) {
  const documents = parseAllDocuments(kubeadmYaml).map((document) => document.toJS());
  const [configuration, kubelet, kubeProxy] = ["Cluster", "Kubelet", "KubeProxy"].map((name) =>
    documents.find(({ kind }) => kind === `${name}Configuration`),
  );
  return {
    configuration,
    kubelet,
    kubeProxy: kubeProxy ?? {},
    kubeProxyPod: kubeProxy && { containers: [{}] },
    nodes: [controlPlane],
    documents: { flannel: "daemonset.apps/flannel" },
  };
}

/** Returns the `cluster` key as `adopt` writes it. The first machine is a control-plane node. */
function recover(machines: Any[], copy?: Any) {
  const [{ files }] = machines;
  const survey = { machines, files, copy, cluster: clusterFrom(files["kubeadm.yaml"]) };
  return recoverSettings(survey, nodeFacts("node cp-1\nend\n"), undefined, () => {}).cluster;
}

/** The machines of a stored state, one of each role. */
function storedMachines(fixture) {
  const inputs = (step: string) => stepInputs(fixture, step);
  const { settings: renewal } = inputs("maintenance-cp-1-renewal");
  return [
    machine("control-plane", "cp-1", "10.0.0.202", { ...inputs("cp-1-configure"), ...inputs("rollout-cp-1"), renewal }),
    machine("etcd", "etcd-1", "10.0.0.206", inputs("rollout-etcd-1")),
    machine("load-balancer", "lb-1", "10.0.0.200", inputs("lb-1-configure")),
  ].filter(({ files }) => "name" in files);
}

/** `adopt` always writes these settings. It does not omit the proxy mode, because kubeadm's default is different. */
const explicit = { kubeProxy: { mode: "nftables" }, dnsOnEveryNode: false };

const program = {
  kubernetesVersion: "1.37.2",
  loadBalancer: { virtualAddress: "10.0.0.9" },
  install: {
    mode: "packages",
    proxy: { https: "http://proxy.example.com:3128", noProxy: ["10.0.0.0/8"] },
    registries: [{ host: "registry.example.com", username: "reader", password: "not-a-real-password" }],
  },
  backup: { keep: 7 },
  extraSans: ["api.example.com"],
  apiServer: { extraArgs: { "event-ttl": "2h" }, extraEnvs: { GOGC: "50" } },
};
const nodeLocalProgram = { kubernetesVersion: "1.37.3", loadBalancer: { nodeLocal: true } };
const copiedBackup = {
  keep: 7,
  recipients: [`age1${"q".repeat(58)}`],
  copyTo: {
    url: "s3://backups/prod",
    endpoint: "https://s3.example.com",
    accessKeyId: "uploader",
    secretAccessKey: "not-a-real-secret",
    writeOnly: true,
  },
};

describe("the stored states", () => {
  const versions = releases.filter((version) => version !== "0.1");

  test.each(versions)("the defaults of %s do not become settings", (version) => {
    const fixture = readFixture(version, "stack");
    expect(recover(storedMachines(fixture))).toEqual({
      ...fixture.config.cluster,
      ...explicit,
      install: { mode: "preinstalled" },
    });
  });

  test.each([
    ["0.2", {}],
    ["0.3", { security: { tokenJoin: true } }],
    ["0.4", { security: { tokenJoin: true }, backup: copiedBackup }],
    ["0.5", { security: { tokenJoin: true }, backup: copiedBackup }],
    ["0.6", { ...nodeLocalProgram, backup: copiedBackup }],
  ])("the options of the sample program of %s are read back", (version, added) => {
    expect(recover(storedMachines(readFixture(version, "library")))).toEqual({ ...program, ...added, ...explicit });
  });

  test.each([
    ["0.4", {}],
    ["0.5", {}],
    ["0.6", nodeLocalProgram],
  ])("the secrets in the saved settings of %s are filled from the files in use", (version, changed) => {
    const fixture = readFixture(version, "library");
    const text = stepInputs(fixture, "recovery-settings")["plain/settings.json"];
    expect(text).not.toContain("not-a-real");
    const cluster = recover(storedMachines(fixture), parseSettings(text, "settings.json"));
    expect(cluster).toMatchObject({ ...program, ...changed, backup: copiedBackup, upgrade: { maxUnavailable: 1 } });
  });

  test.each(versions)("the worker pool of %s is read from its ConfigMaps", (version) => {
    const fixture = readFixture(version, "library");
    const { metadata } = parse(stepInputs(fixture, "roster-settle")["workers/worker-1.yaml"]);
    const { "kubeadm-ha/taints": taints, "kubeadm-ha/labels": labels } = metadata.annotations;
    const cluster: Any = {
      configuration: {},
      nodes: [{ metadata, spec: {}, status: { addresses: [{ type: "InternalIP", address: "10.0.0.205" }] } }],
      documents: {
        allowlist: { data: { nodes: stepInputs(fixture, "admission-admit").nodes } },
        "managed-labels": { data: { nodes: `worker-1|${taints}|${labels}\n` } },
      },
    };
    const added = /^0\.[2-5]$/.test(version) ? {} : { extraAddresses: ["203.0.113.7"] };
    expect(machineLists(listMachines(undefined, cluster)).workerPools).toEqual([
      {
        name: "general",
        taints: [{ key: "dedicated", value: "batch", effect: "NoSchedule" }],
        machines: [{ name: "worker-1", address: "127.0.1.205", privateAddress: "10.0.0.205", ...added }],
      },
    ]);
  });
});

describe("the files in test/fixtures/adopt", () => {
  const read = (name: string) => parse(readFileSync(join(root, `test/fixtures/adopt/${name}.yaml`), "utf8"));
  const options = read("options");

  test.each(["0.2", "0.3", "0.4", "0.5", "0.6"])("the options of a hardened cluster of %s are read back", (version) => {
    const { "etcd.service": unit, "keepalived.conf": vrrp, ...inputs } = read(version).hardened;
    const machines = [
      machine("control-plane", "cp-1", "10.0.0.1", inputs),
      machine("etcd", "etcd-1", "10.0.0.21", { "etcd.service": unit }),
      machine("load-balancer", "lb-1", "10.0.0.10", { "keepalived.conf": vrrp }),
    ];
    expect(recover(machines)).toEqual({ ...explicit, ...options.hardened });
  });

  test.each(["0.3", "0.4", "0.5", "0.6"])("the options of an unhardened cluster of %s are read back", (version) => {
    const machines = [machine("control-plane", "cp-1", "10.0.0.1", read(version).unhardened)];
    expect(recover(machines)).toEqual({ ...explicit, ...options.unhardened });
  });
});
