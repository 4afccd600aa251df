import { Provider } from "@pulumi/aws/provider";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import { KubeadmCluster } from "../../../../../components";
import { AwsMachines } from "../../../../../components/machines/aws/aws";
import { AwsGuard } from "../../../../../components/machines/aws/guard";
import { recordAws } from "../../../../support/pulumi/aws";
import { record } from "../../../../support/pulumi/record";

const zones = ["eu-central-1a", "eu-central-1b", "eu-central-1c"];
const controlPlanes = [1, 2, 3].map((i) => ({ name: `cp-${i}` }));
const machines = { cluster: "prod", zones, controlPlanes, networkLoadBalancer: {}, sshCidrs: ["10.0.0.0/16"] };

describe("the guard of AwsMachines", () => {
  const stored = {
    generation: "1",
    controlPlanes: controlPlanes.map(({ name }, i) => ({
      name,
      address: `10.0.0.${i}`,
      kind: `m6i.large in ${zones[i]}, 10.0.${16 * i}.0/20`,
    })),
    etcd: [],
  };

  /** Checks changed AwsMachines arguments against the stored state. Returns the error, or "" if they are accepted. */
  async function refusal(changes: object, config = {}, opts = () => ({})): Promise<string> {
    let message = "";
    const program = async () => {
      const parent = new pulumi.ComponentResource("test:index:Parent", "parent", {}, opts());
      await new AwsGuard("aws", { ...machines, ...changes }, parent).passed.catch((error) => {
        message = error.message;
      });
    };
    const resource = (type, _name, inputs) => (type.endsWith(":StateRecord") ? { record: stored } : inputs);
    await record(program, { config }, { resource, call: () => ({}) });
    return message;
  }
  const graviton = { instanceTypes: { controlPlane: "m7g.large" } };

  test("rejects a new CPU architecture for all control-plane nodes at once", async () => {
    expect(await refusal(graviton)).toMatch(
      /controlPlanes: .*keeps 0 of the 3 .* giveUp: "cp-1 10.0.0.0", "cp-2 10.0.0.1"/,
    );
  });

  test.each([
    ["no change", {}],
    ["a new instance type for all nodes", { instanceTypes: { controlPlane: "m6i.xlarge" } }],
    [
      "a new CPU architecture for one node",
      { controlPlanes: [{ name: "cp-1", instanceType: "m7g.large" }, ...controlPlanes.slice(1)] },
    ],
    [
      "a change to machines that are listed in giveUp",
      { ...graviton, giveUp: stored.controlPlanes.map((m) => `${m.name} ${m.address}`) },
    ],
    ["a new generation", { ...graviton, generation: "2" }],
  ])("accepts %s", async (_, changes) => {
    expect(await refusal(changes)).toBe("");
  });

  test("rejects zones outside the region of the default provider or of an explicit provider", async () => {
    const explicit = (region) => () => ({ providers: [new Provider("explicit", { region })] });
    const config = { "aws:region": "us-east-1" };
    expect(await refusal({}, config)).toContain("are not in us-east-1");
    expect(await refusal({}, config, explicit("eu-west-1"))).toContain("are not in eu-west-1");
    expect(await refusal({}, config, explicit("eu-central-1"))).toBe("");
  });
});

test.each([
  [{ podCidr: "10.0.128.0/17" }, {}, 'podCidr: "10.0.128.0/17" overlaps the VPC\'s'],
  [{ podCidr: "fd00:10:244::/56", serviceCidr: "fd00:10:96::/112" }, {}, "have only IPv4 addresses"],
  [{ etcd: { dataDir: "/data" } }, {}, 'etcd.dataDir: "/data" is not on the etcd volume'],
  [{ security: { tlsMinVersion: "TLS1.3" } }, {}, "security.tlsMinVersion: the health checks"],
  [
    { install: { mode: "bundle", source: "/opt/bundle", sha256: "0".repeat(64) } },
    { workers: [{ name: "w-1", instanceType: "m7g.large" }] },
    "install.mode: a bundle is for one architecture",
  ],
])("KubeadmCluster rejects %j on machines from AwsMachines", async (options, changes, message) => {
  const program = () => {
    const aws = new AwsMachines("aws", { ...machines, ...changes });
    const args = {
      kubernetesVersion: "1.36.3",
      controlPlaneEndpoint: aws.endpoint,
      controlPlanes: aws.machines.slice(0, 3),
      workerPools: [{ name: "general", machines: aws.machines.slice(3) }],
    };
    expect(() => new KubeadmCluster("prod", { ...args, ...options })).toThrow(message);
  };
  await recordAws(program, {}, "prod");
});
