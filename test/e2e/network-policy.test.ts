import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { command, downloadBackup, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { restart } from "./cluster/failure";
import { startedDuring } from "./maintenance/processes";
import {
  apply,
  awaitPods,
  connect,
  deployApplication,
  findPod,
  inShop,
  only,
  policy,
  readGap,
  startIsolatedPod,
  tryConnections,
} from "./network-policy/application";
import { provideMachines } from "./static-up/machines";

// The figures that this suite prints are in docs/network-policy.md.

const lab = new Lab("network-policy", "lab-dual-stack");
const scratch = mkdtempSync(join(tmpdir(), "network-policy-"));
const backup = join(scratch, "backup.tar.gz");
const engine = ["--namespace=kube-flannel", "daemonset/kube-router"];

const status = async () => JSON.parse((await command(lab, "status", "--output=json")).stdout);
const rerun = () => succeeds(lab, "repair", "--rerun", "network", "--yes");

function setNetworkPolicy(networkPolicy: boolean): Promise<string> {
  lab.configure({ cluster: { networkPolicy } });
  return lab.up();
}

const setEngineAffinity = (affinity: object | null) =>
  lab.kubectl(["patch", ...engine, "--patch", JSON.stringify({ spec: { template: { spec: { affinity } } } })]);

async function expectEnforced(isEnforced: boolean): Promise<void> {
  await poll(`policies ${isEnforced ? "to" : "not to"} apply`, 30, async () => {
    for (const [path, outcome] of Object.entries(await tryConnections(lab)))
      expect(outcome, path).toBe(isEnforced && !path.startsWith("web") ? "denied" : "allowed");
  });
}

/** Lists kube-router's rules and IP sets. The machines have no ipset, so this uses a copy of kube-router's image. */
async function listRules(node: string): Promise<string[]> {
  const all = await lab.on(node, "iptables-save; ip6tables-save; chroot /srv/tools ipset list -n");
  return all.match(/^.*(KUBE-(ROUTER|POD-FW|NWPLCY|SRC|DST)|kube-router).*$/gm) ?? [];
}

async function expectRemoved(): Promise<void> {
  for (const node of lab.controlPlanes) expect(await listRules(node), node).toEqual([]);
  const kinds = "daemonsets,serviceaccounts,clusterroles,clusterrolebindings,networkpolicies";
  expect(await lab.kubectl(["get", kinds, "--all-namespaces", "--output=name"])).not.toMatch(/kube-router|ha-dns/);
  await expectEnforced(false);
}

beforeAll(async () => {
  await lab.begin();
  const virtualAddress = lab.configured.loadBalancers[0].address;
  lab.workers.length = 0;
  lab.loadBalancers.length = 0;
  lab.configure({
    machines: { loadBalancers: undefined, workerPools: undefined },
    cluster: { networkPolicy: undefined, loadBalancer: { virtualAddress }, schedulable: true },
  });
  await provideMachines(lab, []);
  lab.configure({ machines: { loadBalancers: undefined } });
  await lab.up();
  await deployApplication(lab);
});
afterAll(() => lab.end().finally(() => rmSync(scratch, { recursive: true })));

test("without networkPolicy, policies have no effect, and status notes that", async () => {
  await expectEnforced(false);
  await isHealthy(lab);
  // A CoreDNS pod that started before kube-proxy has its own note until its next attempt to reach the API.
  await poll("status to have only this note", 90, async () =>
    expect((await status()).notes).toMatchObject([{ kind: "policy-not-enforced" }]),
  );
});

test("enabling it under traffic fails no allowed connection and restarts no component", async () => {
  const log = () => lab.kubectl([inShop, "logs", "--selector=app=web", "--tail=-1"]);
  await poll("web to connect", 60, async () => expect((await log()).match(/connected/g)).toHaveLength(3));
  const started = await startedDuring(lab, async () => {
    const printed = await setNetworkPolicy(true);
    expect(printed).toContain("pod traffic and cluster DNS work on 3 nodes");
    expect(printed).toContain("NetworkPolicy is enforced");
  });
  expect(started).toEqual([]);
  await expectEnforced(true);
  expect(await log()).not.toMatch(/failed|lost/);
  expect(await status()).toMatchObject({ state: "whole", notes: [] });

  const copy = "tar -C /proc/$(pgrep -x kube-router)/root --one-file-system -c . | tar -x -C /srv/tools";
  for (const node of lab.controlPlanes) await lab.on(node, `mkdir /srv/tools; ${copy}`);
  expect(await listRules("cp-1")).toEqual(expect.arrayContaining([expect.stringMatching(/^inet6:KUBE-SRC/)]));
  await downloadBackup(lab, await succeeds(lab, "backup"), backup);
});

// If this test fails with a new version of kube-router, remove the limit from docs/network-policy.md.
test("a policy with both types allows a connection between its pods if either direction allows it", async () => {
  await Promise.all([startIsolatedPod(lab, "from", "cp-2"), startIsolatedPod(lab, "to", "cp-3")]);
  const { addresses } = await findPod(lab, "to", "cp-3");
  const becomes = (outcome: string) =>
    poll(`the connection to be ${outcome}`, 30, async () =>
      expect(await connect(lab, "from", "cp-2", addresses)).toBe(outcome),
    );
  const outbound = { podSelector: only("from", "to"), egress: [{}] };
  await apply(lab, policy("pair", { ...outbound, policyTypes: ["Ingress", "Egress"] }));
  await becomes("allowed");
  await apply(lab, policy("pair", { ...outbound, policyTypes: ["Egress"] }));
  await becomes("denied");
  await lab.kubectl([inShop, "delete", "networkpolicy/pair", "pod/from", "pod/to"]);
});

test("a new pod is protected shortly after it starts", async () => {
  const gaps: number[] = [];
  for (const name of ["a", "b", "c", "d", "e"]) {
    await startIsolatedPod(lab, name, "cp-2");
    gaps.push(await readGap(lab, name));
  }
  console.log(`new pods were unprotected for ${gaps.join(", ")} ms`);
  await lab.kubectl([inShop, "delete", "pods", "a", "b", "c", "d", "e"]);
});

test("policies apply after a reboot of the database's node", async () => {
  await succeeds(lab, "reboot", "cp-1", "--yes");
  await awaitPods(lab, "db", "web", "other");
  await expectEnforced(true);
  const gap = await readGap(lab, (await findPod(lab, "db", "cp-1")).name);
  console.log(`after a reboot, the database was unprotected for ${gap} ms`);
});

test("the drill measures from a pod despite the default-deny policies", async () => {
  await isHealthy(lab);
  const drill = ["drill", "--break-this-cluster", "--only=kubelet", "--seconds=5", "--output=json"];
  const { stdout, output } = await command(lab, ...drill);
  expect(JSON.parse(stdout).faults, output).toMatchObject([{ pod: { dns: { failed: 0 }, service: { failed: 0 } } }]);
  expect(await lab.kubectl(["get", "networkpolicies", "--namespace=kube-system"])).not.toContain("drill");
});

test("the rules stay while the API is down, even if kube-router restarts", async () => {
  const [db] = (await findPod(lab, "db", "cp-1")).addresses;
  const inside = async (app: string) => {
    const [address] = (await findPod(lab, app, "cp-1")).addresses;
    const search = `for name in $(ls /run/netns); do ip -n $name -o address show to ${address} | sed "s/.*/$name/"; done`;
    return `ip netns exec ${(await lab.on("cp-1", search)).trim()} timeout 5 bash -c ': </dev/tcp/${db}/8080'`;
  };
  const [web, other] = [await inside("web"), await inside("other")];
  const signal = (name: string) =>
    Promise.all(lab.controlPlanes.map((node) => lab.on(node, `pkill -${name} kube-apiserver`)));
  await signal("STOP");
  try {
    await lab.on(
      "cp-1",
      "old=$(pgrep -x kube-router); kill -KILL $old; until pgrep -x kube-router | grep -vx $old; do sleep 0.2; done",
    );
    await lab.on("cp-1", web);
    await expect(lab.on("cp-1", other)).rejects.toThrow("refused");
  } finally {
    await signal("CONT");
  }
  await isHealthy(lab, 240);
});

test("without kube-router, a node keeps its rules, and status names it", async () => {
  const elsewhere = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: ["cp-1"] }] };
  const affinity = {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [elsewhere] } },
  };
  await setEngineAffinity(affinity);
  await poll("status to name cp-1", 120, async () =>
    expect((await status()).findings).toMatchObject([{ on: "cp-1", kind: "policy-engine-down" }]),
  );
  await poll("kube-router to stop", 60, () => lab.on("cp-1", "! pgrep -x kube-router"));
  await expectEnforced(true);
  await startIsolatedPod(lab, "late", "cp-1");
  await lab.kubectl([inShop, "exec", "late", "--", "bash", "-c", ": </dev/tcp/$KUBERNETES_SERVICE_HOST/443"]);
});

test("after a power loss, that node starts no pod until kube-router has applied the policies", async () => {
  await lab.kill("cp-1");
  await restart(lab, "cp-1");
  const flannel = "cat $(ls -t /var/log/pods/kube-flannel_flannel-*/flannel/*.log | head -n 1) | tail -n 1";
  await poll("flannel to wait", 90, async () =>
    expect(await lab.on("cp-1", flannel)).toContain("waiting for kube-router"),
  );
  await poll("a pod to fail to start", 90, () => lab.on("cp-1", "journalctl -b -u kubelet | grep 'subnet.env'"));
  const started = () => lab.on("cp-1", "pgrep -f 'socat TCP6-LISTEN:808[0]' || true; ls /run/flannel");
  expect(await started()).toBe("");

  // Without permissions, kube-router reports that it is healthy for a minute, while it tries to list the policies.
  await lab.kubectl(["delete", "clusterrolebinding/kubeadm-ha:kube-router"]);
  await setEngineAffinity(null);
  await poll("kube-router to give up", 180, () =>
    lab.on("cp-1", "grep -r 'failed to synchronize cache' /var/log/pods/kube-flannel_kube-router-*"),
  );
  expect(await started()).toBe("");

  expect(await rerun()).toContain("NetworkPolicy is enforced");
  await awaitPods(lab, "db", "web", "other");
  await expectEnforced(true);
});

test("disabling it leaves no rule behind, also on a node that returns later", async () => {
  await lab.on("cp-3", "systemctl stop kubelet");
  const printed = await setNetworkPolicy(false);
  expect(printed).toContain("stays to delete their rules");
  await expectEnforced(false);
  expect(await listRules("cp-3")).not.toEqual([]);
  await lab.on("cp-3", "systemctl start kubelet");
  await poll("cp-3 to delete its rules", 120, async () => expect(await listRules("cp-3")).toEqual([]));
  await rerun();
  await expectRemoved();
});

test("it stays disabled after the restore of a backup that has kube-router", async () => {
  expect(await succeeds(lab, "restore", backup, "--yes")).toContain("a different version of flannel");
  await awaitPods(lab, "db", "web", "other");
  await expectRemoved();
});

test("it can be enabled again, and a reset leaves no rule behind", async () => {
  expect(await setNetworkPolicy(true)).toContain("NetworkPolicy is enforced");
  await expectEnforced(true);
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
  for (const node of lab.controlPlanes) expect(await listRules(node), node).toEqual([]);
});
