import { afterAll, beforeAll, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";
import { type Edit, Library, libraryMachine, withSecrets } from "../support/pulumi/library";
import { hasVoters } from "./cluster/members";
import { provideMachines } from "./static-up/machines";

// Tests program edits that make Pulumi replace or delete resources, although all machines stay in the configuration.
// Such edits must not change the cluster.

const lab = new Lab("intent");
let library: Library;
let worker: Any;

function cluster(each = (machine) => machine): Edit {
  const list = (machines) => machines.map((machine) => each(libraryMachine(machine, lab.config.sshPrivateKey ?? "")));
  const { controlPlanes, loadBalancers } = lab.configured;
  const machines = {
    controlPlanes: list(controlPlanes),
    loadBalancers: list(loadBalancers),
    workerPools: [{ name: "general", machines: list([worker]) }],
  };
  return { args: { ...lab.config.cluster, ...machines, protect: false } };
}

/** Returns values that change if a node is drained, marked, reset or restarted, or if etcd or HAProxy is stopped. */
async function identities() {
  const { items } = await lab.get("nodes");
  const processes =
    "pgrep -lx 'etcd|kube-apiserver|kubelet|haproxy'; ls /var/lib/kubeadm-ha/dissolving 2>/dev/null || true";
  return {
    nodes: items.map(({ metadata, spec }: Any) => [metadata.name, metadata.uid, spec.unschedulable]),
    members: (await lab.etcd("cp-1", "member", "list")).members,
    processes: await Promise.all([...lab.machines, worker.name].map((machine) => lab.on(machine, processes))),
  };
}

async function leavesEverythingUntouched(update: () => Promise<unknown>): Promise<void> {
  const before = await identities();
  const { requests, failed, lost } = await trafficDuring(lab, update);
  expect(requests).toBeGreaterThan(20);
  expect({ failed, lost }).toEqual({ failed: [], lost: [] });
  expect(await identities()).toEqual(before);
  await hasVoters(lab, lab.controlPlanes);
}

beforeAll(async () => {
  await lab.begin();
  const listed = lab.another("worker-1", 31);
  worker = await (await provideMachines(lab, []))(listed);
  library = await Library.begin();
  await library.up(cluster());
  lab.trust(await library.project.does("stack", "output", "kubeconfig", "--show-secrets"));
});
afterAll(async () => {
  library?.end();
  await lab.end();
});

test.each([
  ["addresses and instance IDs become secrets", () => cluster(withSecrets)],
  ["addresses and instance IDs become plain values again", () => cluster()],
  ["--replace selects the removal resources", () => cluster(), "--replace=**-leave", "--replace=**-dissolve"],
  ["every command is replaced, as for an incompatible provider", () => cluster(), "--replace=**:Command::**"],
])("the cluster is not changed when %s", async (_, edit, ...flags) => {
  // The delete commands must do nothing. A skipped node removal prints the first message, and a skipped cluster
  // teardown prints the second.
  const skipped = /is still in the configuration|are still listed/;
  await leavesEverythingUntouched(async () => expect(await library.up(edit(), ...flags)).toMatch(skipped));
});

test("the cluster is not changed when the component is renamed without an alias, then renamed back", async () => {
  await leavesEverythingUntouched(async () => {
    // The new component has a new CA, which the machines refuse.
    await expect(library.up({ ...cluster(), name: "renamed" })).rejects.toThrow(/different (cluster|CA)/);
    // Check only that the new CA is deleted. The failed run may have stopped before it created any resource with a
    // delete command.
    expect(await library.up(cluster())).toContain("renamed-pki-ca deleted");
  });
});

const archives = "/var/lib/kubeadm-ha-scripts";

test("a step replaces a damaged script archive instead of running it", async () => {
  await lab.on(worker.name, `sed -i '1i touch /run/damaged' ${archives}/*`);
  await library.up(cluster(), "--replace=**::prod-worker-1-prepare");
  expect(await lab.on(worker.name, `test ! -e /run/damaged && head -n 1 ${archives}/*`)).toMatch(/^set -euo/);
});

test("on a different computer, destroy stops at a machine without the archive, and resets all after a preview", async () => {
  const { project } = library;
  const cache = `XDG_CACHE_HOME=${project.directory}/cache`;
  const pulumi = (...args: string[]) => project.run(["env", cache, "pulumi", ...args, "--non-interactive"]);
  await lab.on(worker.name, `rm -r ${archives}`);
  await expect(pulumi("destroy", "--yes", "--skip-preview")).rejects.toThrow("worker-1 has no script archive");
  expect(await lab.on(worker.name, "pgrep -lx kubelet")).toContain("kubelet");
  await pulumi("preview");
  await pulumi("destroy", "--yes", "--skip-preview");
  const left = `pgrep -lx 'etcd|kube-apiserver|kubelet|haproxy' || true
    ls -d /etc/kubernetes/* /var/lib/kubeadm-ha 2>/dev/null || true`;
  for (const machine of [...lab.machines, worker.name]) expect(await lab.on(machine, left), machine).toBe("");
});
