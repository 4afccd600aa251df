// Ends the faults, applies only the remedies of the manual, and requires a cluster that matches its stack.
import { expect } from "vitest";
import type { Any } from "../../support/cluster/lab";
import { flannelImage } from "../../support/place";
import { poll } from "../../support/process";
import { hasVoters } from "../cluster/members";
import { restore, takeBackup } from "./backups";
import { replace } from "./edits";
import { endFault, takeSnapshot } from "./faults";
import type { World } from "./world";

async function applyRemedies(world: World): Promise<void> {
  for (const [machine, fault] of world.faults) if (fault !== "rolled-back") await endFault(world, machine);
  if (world.etcdDamaged) await restore(world, world.backups.at(-1), "latest");
  if (world.faulty !== undefined) await replace(world, 0);
  if (world.unfinished || world.history.at(-1) !== world.text) await world.update(true);
}

async function membersMatch(world: World): Promise<void> {
  const { lab } = world;
  const listed = world.listed.sort();
  await hasVoters(lab, world.controlPlanes);
  const { items } = await lab.get("nodes");
  expect(items.map(({ metadata }: Any) => metadata.name).sort(), "the Nodes").toEqual(listed);
  const { data } = await lab.get("-n=kube-system", "configmap/kubeadm-ha-nodes");
  expect(data.nodes.match(/^\S+/gm).sort(), "the allowlist").toEqual(listed);
}

/** The DNS Service prefers the local CoreDNS pod, so each pod also asks the CoreDNS pods on the other nodes. */
async function newPodsResolveNames({ lab, listed }: World): Promise<void> {
  const servers = (await lab.get("-n=kube-system", "pods", "-l=k8s-app=kube-dns")).items
    .filter(({ metadata, spec }: Any) => listed.includes(spec.nodeName) && !metadata.deletionTimestamp)
    .map(({ status }: Any) => status.podIP);
  expect(servers.length, "the number of CoreDNS pods").toBeGreaterThan(1);
  const lookups = ["", ...servers].map((server) => `nslookup kubernetes.default.svc.cluster.local. ${server}`);
  const container = {
    name: "lookup",
    image: flannelImage,
    imagePullPolicy: "Never",
    command: ["sh", "-c", `until ${lookups.join(" && ")}; do sleep 1; done`],
  };
  const items = listed.map((nodeName) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { generateName: `lookup-${nodeName}-`, labels: { app: "lookup" } },
    spec: { nodeName, restartPolicy: "Never", containers: [container] },
  }));
  await lab.kubectl(["create", "-f", "-"], { input: JSON.stringify({ apiVersion: "v1", kind: "List", items }) });
  const wait = ["wait", "pods", "-l=app=lookup", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=90s"];
  await lab.kubectl(wait, { deadline: 400 });
  await lab.kubectl(["delete", "pods", "-l=app=lookup"]);
}

export async function recover(world: World): Promise<void> {
  await applyRemedies(world);
  await poll("the Nodes, the allowlist and the etcd members to match the stack", 120, () => membersMatch(world));
  if (await world.awaitHealth()) {
    await takeBackup(world);
    await world.project.isHealthy();
  }
  await world.project.run("pulumi preview --expect-no-changes");
  await newPodsResolveNames(world);
  if (!world.controlPlanes.includes(world.snapshot)) await takeSnapshot(world, world.controlPlanes[0]);
}
