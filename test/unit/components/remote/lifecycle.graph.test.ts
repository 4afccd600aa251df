import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test, vi } from "vitest";
import { ExternalEtcd, InstallMode, KubeadmCluster, KubeadmHosts, LoadBalancers, Pki } from "../../../../components";
import { AwsMachines } from "../../../../components/aws";
import { newAuthority } from "../../../support/authority";
import { hostKey, sshKey } from "../../../support/fixtures";
import { recordProgram } from "../../../support/pulumi/graph";

type Options = pulumi.ComponentResourceOptions;

const machines = (prefix: string, first: number) =>
  [0, 1, 2].map((i) => ({
    name: `${prefix}-${i + 1}`,
    address: `10.0.0.${first + i}`,
    ssh: { hostKey, privateKey: sshKey },
  }));
const controlPlanes = machines("cp", 11);
const etcd = machines("etcd", 21);
const kubernetesVersion = "1.36.3";

/** The names of the protected resources, and the warnings that name the option. */
async function protection(create: (opts: Options) => unknown, options: () => Options) {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const all = await recordProgram(async () => void create(options()), { config: {}, preview: true });
  const warnings = warn.mock.calls.map(String).filter((text) => text.includes("resource option protect"));
  warn.mockRestore();
  const found = all.filter(({ protect, type }) => protect && !type.startsWith("test:"));
  return { names: found.map(({ name }) => name), warnings, found };
}

const site = (name: string, opts: Options) => new pulumi.ComponentResource("test:index:Site", name, {}, opts);
const ways: Record<string, () => Options> = {
  "on the component": () => ({ protect: true }),
  "on an ancestor": () => ({ parent: site("inner", { parent: site("outer", { protect: true }) }) }),
};
const optedOut = (): Options => ({ parent: site("outer", { protect: true }), protect: false });

const withArgument: Record<string, (protect: boolean | undefined, opts: Options) => unknown> = {
  KubeadmCluster: (protect, opts) => {
    const args = { kubernetesVersion, controlPlanes, etcdMachines: etcd, controlPlaneEndpoint: "10.0.0.9:6443" };
    return new KubeadmCluster("prod", { ...args, protect }, opts);
  },
  ExternalEtcd: (protect, opts) => new ExternalEtcd("prod", { machines: etcd, protect }, opts),
  Pki: (protect, opts) => new Pki("prod", { endpoint: "10.0.0.1:6443", protect }, opts),
};

describe.each(Object.entries(ways))("the resource option protect %s", (_, options) => {
  test.each(Object.entries(withArgument))("protects what the argument of %s protects", async (name, create) => {
    const { names } = await protection(create.bind(null, true), () => ({}));
    expect(names).not.toEqual([]);
    expect(await protection(create.bind(null, undefined), options)).toMatchObject({ names, warnings: [] });
    expect(await protection(create.bind(null, false), options)).toMatchObject({
      names,
      warnings: [expect.stringMatching(`${name} "prod" .*argument protect`)],
    });
  });

  test("protects the endpoint of AwsMachines, even if the argument is false", async () => {
    const args = {
      cluster: "prod",
      zones: ["eu-central-1a", "eu-central-1b", "eu-central-1c"],
      controlPlanes: controlPlanes.map(({ name }) => ({ name })),
      networkLoadBalancer: {},
      bastion: { allowedCidrs: ["203.0.113.0/24"] },
      protect: false,
    };
    const { found, warnings } = await protection((opts) => new AwsMachines("prod", args, opts), options);
    expect(found.map(({ type }) => type)).toContain("aws:lb/loadBalancer:LoadBalancer");
    expect(warnings).toHaveLength(1);
  });

  test("protects KubeadmHosts, but not its steps", async () => {
    const args = { kubernetesVersion, controlPlanes, install: { mode: InstallMode.Packages } };
    expect((await protection((opts) => new KubeadmHosts("prod", args, opts), options)).names).toEqual(["prod"]);
  });

  test("protects LoadBalancers with a resource that a destroy deletes before it stops a load balancer", async () => {
    const caCertificate = (await newAuthority()).certificate;
    const args = { machines: machines("lb", 31).slice(1), virtualAddress: "10.0.0.9", controlPlanes, caCertificate };
    const { found } = await protection((opts) => new LoadBalancers("prod", args, opts), options);
    expect(found.map(({ name }) => name)).toEqual(["prod-protection"]);
    expect(found[0].dependencies.filter((name) => name.endsWith("-farewell"))).toHaveLength(2);
  });
});

test.each(Object.entries(withArgument))("%s can opt out of a parent's protection", async (_, create) => {
  expect(await protection(create.bind(null, false), optedOut)).toMatchObject({ names: [], warnings: [] });
});
