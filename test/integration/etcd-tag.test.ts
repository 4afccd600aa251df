import { expect, onTestFinished, test } from "vitest";
import releases from "../../components/kubeadm/versions/releases.json";
import type { Any } from "../support/model";
import { Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { unpacked } from "../support/shell/unpacked";
import { newSshKey } from "../support/ssh-key";

// A changed version table in the project's copy of the package stands for an update of kubeadm-ha.

test.each([
  ["KubeadmCluster", { controlPlaneEndpoint: "api.invalid:6443", networkPolicy: true }],
  ["KubeadmHosts", {}],
])("%s gets newer images with an upgrade, but not with an update of kubeadm-ha", async (type, settings) => {
  const machines = new YesMachines();
  const library = await Library.begin();
  onTestFinished(() => {
    library.end();
    machines.stop();
  });
  const key = newSshKey().private;
  const started = await Promise.all([1, 2, 3].map((i) => machines.start(`cp-${i}`, 150 + i)));
  const controlPlanes = started.map((machine) => libraryMachine(machine, key));
  const edit = (kubernetesVersion: string) => ({
    type,
    args: { ...settings, kubernetesVersion, controlPlanes, install: { mode: "packages" } },
  });
  const setTable = (etcd: string, network: string) =>
    library.project.write(
      "dist/components/kubeadm/versions/releases.json",
      JSON.stringify({
        ...releases,
        "1.37": { ...releases["1.37"], etcd, flannel: network, flannelPlugin: network, kubeRouter: network },
      }),
    );

  setTable("3.7.1-0", "7.0.0");
  await library.up(edit("1.37.2"));
  setTable("3.7.9-0", "8.0.0");
  machines.forget();
  await library.up(edit("1.37.2"), "--expect-no-changes");
  await library.preview(edit("1.37.2"), "--expect-no-changes");
  expect(machines.scripts).toEqual([]);

  await library.up(edit("1.37.3"));
  const { resources } = JSON.parse(await library.project.does("stack", "export", "--show-secrets")).deployment;
  const readInput = (step: string) => {
    const { stdin } = resources.find(({ urn }: Any) => urn.endsWith(`::prod-${step}`)).inputs;
    return unpacked(stdin.plaintext ? JSON.parse(stdin.plaintext) : stdin);
  };
  expect(readInput("cp-1-stage")).toContain("ETCD_TAG=3.7.9-0");
  if (type === "KubeadmCluster")
    for (const image of ["flannel", "flannel-cni-plugin", "kube-router"])
      expect(readInput("network-flannel")).toContain(`/${image}:v8.0.0`);
  await library.preview(edit("1.37.3"), "--expect-no-changes");
});
