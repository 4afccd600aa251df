import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { newAuthority } from "../support/authority";
import { type Edit, Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests the resource option `protect` with the real Pulumi. The machines report success for every command.
//
// The updates use the Automation API.

const machines = new YesMachines();
const all = [];
let caCertificate: string;

beforeAll(async () => {
  const key = newSshKey();
  for (let i = 0; i < 4; i++) all.push(libraryMachine(await machines.start(`m-${i}`, 190 + i), key.private));
  caCertificate = (await newAuthority()).certificate;
});
afterAll(() => machines.stop());

/** Each component's arguments, with a machine that an update replaces. */
const components: Record<string, (machine: object) => object> = {
  KubeadmCluster: (machine) => ({
    kubernetesVersion: "1.36.3",
    controlPlanes: [all[0], all[1], machine],
    controlPlaneEndpoint: "10.0.0.9:6443",
    kubeconfigEndpoint: `${all[0].address}:${all[0].ssh.port}`,
    protect: false,
  }),
  ExternalEtcd: (machine) => ({ machines: [all[0], all[1], machine], protect: false }),
  LoadBalancers: (machine) => ({
    machines: [machine],
    controlPlanes: [{ name: "cp-1", address: "10.0.0.1" }],
    caCertificate,
  }),
  KubeadmHosts: (machine) => ({ kubernetesVersion: "1.36.3", workers: [machine], install: { mode: "packages" } }),
};

/** The records, the inventory that the CLI needs, and the keys that no later update could create again. */
const irreplaceable = /::prod-(record|etcd-record|inventory|pki-encryption-.*|.*ca|.*ca-key|.*service-account-key)$/;

async function storedData({ project }: Library): Promise<string[]> {
  const { resources } = JSON.parse(await project.does("stack", "export")).deployment;
  return resources.flatMap(({ urn }) => (irreplaceable.test(urn) ? [urn] : [])).sort();
}

test.each(Object.entries(components))(
  "%s with a protected parent can replace a machine, and can be destroyed only after the option is removed",
  async (type, argsWith) => {
    const library = await Library.begin();
    onTestFinished(() => library.end());
    await library.upInline({ type, parent: "site", args: argsWith(all[2]), protect: true });
    const replaced: Edit = { type, parent: "site", args: argsWith(all[3]) };
    await library.upInline({ ...replaced, protect: true });

    const before = await storedData(library);
    machines.forget();
    await expect(library.destroy()).rejects.toThrow("because it is protected");
    expect(machines.scripts).toEqual([]);
    expect(await storedData(library)).toEqual(before);

    await library.upInline(replaced);
    await library.preview(replaced, "--expect-no-changes");
    await library.destroy();
  },
);

test("a protected cluster can move from the certificate mode kubeadm to pulumi, and can then be renamed", async () => {
  const library = await Library.begin();
  onTestFinished(() => library.end());
  const cluster = await newAuthority();
  machines.outputs["control-plane/kubeadm-certificates/make-ca.sh"] = cluster.certificate;
  const args = {
    kubernetesVersion: "1.36.3",
    controlPlanes: all.slice(0, 3),
    controlPlaneEndpoint: "api.invalid:6443",
  };
  await library.up({ args: { ...args, certificates: { mode: "kubeadm" } } });

  const moved = { ...args, authorities: { cluster } };
  await library.up({ args: moved });
  await library.preview({ args: moved }, "--expect-no-changes");

  await library.up({ name: "live", alias: "prod", args: { ...moved, protect: false } });
  await library.destroy();
});
