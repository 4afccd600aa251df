import { statSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { command, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { isSettled } from "./interruptions/settled";
import { startedDuring } from "./maintenance/processes";
import { listsOf } from "./membership/lists";
import { isSignedBy, leak, phases, setKeySets, staysAvailable } from "./rotation/checks";

// Revokes kubeconfigs and rotates the CAs of a cluster with three control-plane nodes and a worker.

const lab = new Lab("rotation");
const { list, refused } = listsOf(lab);
let oldCredentialsWork: (works: boolean) => Promise<void>;

const file = (name) => `${lab.kubeconfig}.${name}`;
const as = (name, ...args) => lab.kubectl([`--kubeconfig=${file(name)}`, ...args]);
const apply = (object) =>
  lab.kubectl(["create", "-f", "-"], { input: JSON.stringify({ apiVersion: "v1", ...object }) });
const issue = (name, to, ...flags) => succeeds(lab, "kubeconfig", "issue", name, `--file=${file(to)}`, ...flags);
const awaitApplication = () =>
  lab.kubectl(["rollout", "status", "deployment/app", "--timeout=150s"], { deadline: 160 });

beforeAll(async () => {
  await lab.begin();
  list([1, 2, 3], [1]);
  lab.workers.push("worker-1");
  lab.configure({ cluster: { backup: { schedule: "2099-01-*" } } });
  await lab.up();
  await lab.kubectl(["create", "deployment", "app", "--image=registry.k8s.io/pause:3.10.2"]);
  const annotations = { "kubernetes.io/service-account.name": "default" };
  await apply({
    kind: "Secret",
    type: "kubernetes.io/service-account-token",
    metadata: { name: "robot", annotations },
  });
  oldCredentialsWork = await leak(lab);
});
afterAll(() => lab.end());

test("kubeconfig writes the administrator's file, and merges a second context into it", async () => {
  await succeeds(lab, "kubeconfig", `--file=${file("admin")}`);
  expect(statSync(file("admin")).mode & 0o777).toBe(0o600);
  await issue("ci", "admin", "--merge", "--role=view");
  expect(await as("admin", "auth", "whoami")).toContain("kubeadm:cluster-admins");
  expect(await as("admin", `--context=ci@${lab.stack}`, "get", "pods", "-A")).toContain("kube-proxy");
});

test("an issued kubeconfig has its own user, no group, and only its role", async () => {
  await issue("ops@example.com", "first", "--role=edit", "--namespace=default", "--ttl=2h");
  const { userInfo } = JSON.parse(await as("first", "auth", "whoami", "-o=json")).status;
  expect(userInfo.groups).toEqual(["system:authenticated"]);
  await as("first", "create", "configmap", "early");
  await expect(as("first", "get", "pods", "-n=kube-system")).rejects.toThrow("Forbidden");
  const missing = await command(lab, "kubeconfig", "issue", "x", "--role=veiw", `--file=${file("x")}`);
  expect(missing).toMatchObject({ status: 2, output: expect.stringContaining('"veiw" does not exist') });
  expect(JSON.parse((await command(lab, "kubeconfig", "list", "-o", "json")).stdout).kubeconfigs).toMatchObject([
    { name: "ci", role: "view" },
    { name: "ops@example.com", user: userInfo.username, role: "edit", namespace: "default" },
  ]);
});

test("a revoked kubeconfig does not regain its role, and restore names it", async () => {
  await succeeds(lab, "backup");
  await succeeds(lab, "kubeconfig", "revoke", "ops@example.com");
  await issue("ops@example.com", "second", "--role=edit", "--namespace=default");
  await as("second", "get", "configmap", "early");
  await expect(as("first", "get", "configmap", "early")).rejects.toThrow("Forbidden");
  expect((await succeeds(lab, "restore", "latest")).match(/kubeconfig of \S+/g)).toEqual([
    "kubeconfig of ops@example.com",
  ]);
});

test("a finalizer does not prevent a revocation", async () => {
  const binding = (await lab.kubectl(["get", "clusterrolebindings", "-l=kubeadm-ha/kubeconfig", "-o=name"])).trim();
  await lab.kubectl(["patch", binding, '-p={"metadata": {"finalizers": ["example.com/keep"]}}']);
  await succeeds(lab, "kubeconfig", "revoke", "ci");
  await expect(as("admin", `--context=ci@${lab.stack}`, "get", "pods")).rejects.toThrow("Forbidden");
});

test("phase 1 trusts both sets without downtime", async () => {
  setKeySets(lab, phases[0]);
  await staysAvailable(lab, "worker-1", () => lab.up());
  await isSignedBy(lab, "initial");
  await isHealthy(lab);
  for (const name of ["status", "certs"])
    expect(await succeeds(lab, name)).toMatch(/phase 1 of 3.*\n.*\[next, initial\]/);
  await lab.up("--expect-no-changes");
});

test("phase 2 first stops at an old pod and at a worker that the stack does not manage", async () => {
  await apply({
    kind: "Node",
    metadata: { name: "by-token" },
    spec: { taints: [{ key: "test", effect: "NoSchedule" }] },
  });
  const stamp = (trusted) =>
    lab.kubectl([
      "-n=kube-system",
      "patch",
      "configmap/kubeadm-ha-key-sets",
      "--field-manager=kubeadm-ha-trusted",
      `-p=${JSON.stringify({ data: { trusted } })}`,
    ]);
  const { trusted } = (await lab.get("-n=kube-system", "configmap/kubeadm-ha-key-sets")).data;
  setKeySets(lab, phases[1]);
  // A Node cannot be backdated, so move the end of phase 1 instead.
  await stamp("2099-01-01T00:00:00Z");
  expect(await refused()).toMatch(/join them again.*\n.*by-token/);
  await lab.kubectl(["delete", "node", "by-token"]);
  await stamp(trusted);
  const started = await startedDuring(lab, async () => {
    const output = await refused();
    expect(output).toContain("default/app-");
    expect(output).not.toMatch(/kube-(system|flannel)\//);
  });
  expect(started).toEqual([]);
  await lab.kubectl(["rollout", "restart", "deployment/app"]);
  await awaitApplication();
});

test("phase 2 reissues every certificate and pod token without downtime, and old credentials still work", async () => {
  const started = await startedDuring(lab, () => staysAvailable(lab, "worker-1", () => lab.up()));
  expect(started.filter((process) => process.endsWith("etcd"))).toEqual([]);
  await isSignedBy(lab, "next");
  await oldCredentialsWork(true);
  const [header] = (await lab.kubectl(["create", "token", "default"])).split(".");
  const headers = "cut -d. -f1 /var/lib/kubelet/pods/*/volumes/*projected/*/token | sort -u";
  await poll("new tokens", 30, async () => expect((await lab.on("worker-1", headers)).trim()).toBe(header));
});

test("phase 3 stops at a token Secret, continues as it says, and then old credentials are rejected", async () => {
  setKeySets(lab, phases[2]);
  const annotations = { "kubernetes.io/service-account.name": "default" };
  await apply({
    kind: "Secret",
    type: "kubernetes.io/service-account-token",
    metadata: { name: "recent", annotations },
  });
  const output = await refused();
  expect(output).toContain("default/robot");
  expect(output).not.toContain("default/recent");
  await lab.kubectl(/'kubectl (.*annotate.*)'/.exec(output)[1].split(" "));
  await staysAvailable(lab, "worker-1", () => lab.up());
  await oldCredentialsWork(false);
  await isHealthy(lab);
  expect(await succeeds(lab, "status")).not.toContain("CA rotation");
});

test("a backup from before the rotation restores, and does not bring back the old CAs", async () => {
  await succeeds(lab, "restore", "latest", "--yes");
  await lab.get("configmap", "early");
  await poll("the CAs to be published", 90, () => lab.get("configmap", "kube-root-ca.crt"));
  await oldCredentialsWork(false);
  await isHealthy(lab, 240);
});

test("a control-plane node and a worker join afterwards, and the old ones leave", async () => {
  list([1, 2, 4], [2]);
  expect(await lab.up()).toContain("pod traffic and cluster DNS work on 4 nodes");
  await isSettled(lab);
  await awaitApplication();
});
