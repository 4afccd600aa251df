// The drain and its checks, with the real kubectl and API server. The tests play the controllers.

import { readFileSync } from "node:fs";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { findLocalVolumes, parseStorage } from "../../components/membership/storage";
import { ApiServer } from "../support/cluster/api-server";
import { Elsewhere } from "../support/shell/elsewhere";
import { allowlist, attachment, node, pod, volume, workload } from "./drain/objects";

const api = new ApiServer();
beforeAll(() => api.start());
afterAll(() => api.stop());
beforeEach(async () => {
  await api.kubectl(["delete", "pods,statefulsets,deployments,volumeattachments,nodes", "--all", "--force"]);
  await api.kubectl(["delete", "configmap", "kubeadm-ha-drains", "--namespace=kube-system", "--ignore-not-found"]);
  await api.create([node("a"), node("b"), allowlist("a", "b")]);
});

/** A control-plane node. `before` is bash code that runs before each kubectl command. */
function createMachine({ before = "", ...programs } = {}): Elsewhere {
  const real = `${api.kubectlPath} "$@" --kubeconfig=${api.kubeconfig} --cache-dir=${api.directory}/cache`;
  const machine = new Elsewhere({ kubectl: `kubectl() { ${real}; }\n${before}\nkubectl "$@"`, curl: "", ...programs });
  machine.write("/etc/kubernetes/admin.conf", readFileSync(api.kubeconfig, "utf8"));
  machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "    - --advertise-address=127.0.0.1\n");
  machine.input("drain-timeout", "1");
  return machine;
}

const run = (lines: string, machine = createMachine()) => machine.run(["shell/kube/drain"], lines);
const drain = (name: string, purpose = "restarts") => run(`drain_node ${name} ${purpose} say drain_mark`);
/** Returns what a check waits for, or "" if it passes. */
function check(words: string, machine?: Elsewhere): string {
  const { status, stdout, stderr } = run(`if drain_checks_run ${words}; then :; else exit 3; fi`, machine);
  expect([status, stderr]).toEqual([stdout === "" ? 0 : 3, ""]);
  return stdout.trim();
}
const listPods = async () =>
  (await api.kubectl(["get", "pods", "-o", "jsonpath={.items[*].metadata.name}"])).split(" ");

describe("workloads", () => {
  test("a drain waits for the last drain, names the workload, and continues with the printed command", async () => {
    await api.create([workload("StatefulSet", "db", 3), pod("db-0", "a"), pod("db-1", "b")]);
    expect(drain("a").status).toBe(0);
    await api.create([workload("StatefulSet", "db", 2)]);
    expect(run("drain_await_workloads a").stderr).toContain("StatefulSet/default/db has 2 of its 3 available replicas");
    const { status, stderr } = drain("b");
    expect([status, stderr]).toEqual([1, expect.stringContaining("db has not recovered from the drain of a")]);
    expect(await listPods()).toEqual(["db-1"]);
    expect(await api.kubectl(["get", "node", "b", "-o", "jsonpath={.spec.unschedulable}"])).toBe("");
    expect(run(/first run: (.*)/.exec(stderr)[1]).status).toBe(0);
    expect(drain("b").status).toBe(0);
  });

  test("a repeated drain remembers the replicas from before its first attempt", async () => {
    await api.create([workload("Deployment", "my-web", 5, 5), pod("my-web-7d9f-x", "a"), pod("my-web-7d9f-y", "a")]);
    expect(check("restarts a") + check("evicted a")).toBe("");
    await api.create([workload("Deployment", "my-web", 4, 5)]);
    expect(check("restarts a")).toBe("");
    expect(check("recovered a")).toBe("Deployment/default/my-web has 4 of its 5 available replicas");
    await api.create([workload("Deployment", "my-web", 5, 5)]);
    expect(check("recovered a")).toBe("");
    await api.create([workload("Deployment", "my-web", 0, 5)]);
    expect(check("recovered a"), "the finished wait is forgotten").toBe("");
  });

  const parallel = { podManagementPolicy: "Parallel" };
  test.each([
    ["has no ready pod on the node", [workload("StatefulSet", "db", 2), pod("db-1", "a", { isReady: false })], false],
    ["lacks a majority", [workload("StatefulSet", "db", 1, 3, parallel), pod("db-1", "a")], false],
    [
      "is stuck below the pod",
      [workload("StatefulSet", "db", 2), pod("db-0", "b", { isReady: false }), pod("db-1", "a")],
      false,
    ],
    [
      "is stuck above the pod",
      [workload("StatefulSet", "db", 2), pod("db-2", "b", { isReady: false }), pod("db-1", "a")],
      true,
    ],
    [
      "has lost one replica",
      [workload("StatefulSet", "db", 2, 3, parallel), pod("db-0", "b", { isReady: false }), pod("db-1", "a")],
      true,
    ],
    ["has a single replica", [workload("StatefulSet", "db", 1, 1), pod("db-0", "a")], true],
  ])("a StatefulSet that %s: %#", async (_, objects, isAwaited) => {
    await api.create(objects);
    expect(check("restarts a")).toBe("");
    await api.create([{ ...objects[0], status: { replicas: 3, readyReplicas: 0, availableReplicas: 0 } }]);
    expect(check("recovered a") !== "").toBe(isAwaited);
  });

  test("a workload that is scaled down or deleted meanwhile delays nothing", async () => {
    await api.create([
      workload("StatefulSet", "db", 3),
      workload("Deployment", "web", 3),
      pod("db-0", "a"),
      pod("web-1a-x", "a"),
    ]);
    check("restarts a");
    await api.create([workload("StatefulSet", "db", 1, 1)]);
    await api.kubectl(["delete", "deployment", "web"]);
    expect(check("recovered a")).toBe("");
  });

  test.each([
    ["StatefulSet", 100, ["big-0", "big-1"], false],
    ["Deployment", 7, ["big-1a-x", "big-1a-y"], false],
    ["Deployment", 8, ["big-1a-x", "big-1a-y"], true],
  ])("two nodes with a %s of %i replicas: %#", async (kind, replicas, pods, overlap) => {
    await api.create([workload(kind, "big", replicas, replicas), pod(pods[0], "a"), pod(pods[1], "b")]);
    expect(check("restarts a")).toBe("");
    expect(check("restarts b") === "").toBe(overlap);
  });

  test("of two drains that start at the same moment, one waits", async () => {
    await api.create([workload("StatefulSet", "db", 3), pod("db-0", "a"), pod("db-1", "b")]);
    check("restarts a");
    await api.kubectl(["patch", "configmap", "kubeadm-ha-drains", "-n", "kube-system", "-p", '{"data":{"a":null}}']);
    const other = '{"data":{"a":"draining restarts 2000 0 StatefulSet/default/db,3,1"}}';
    const before = `[[ $* != *" patch "* ]] || kubectl -n kube-system patch configmap kubeadm-ha-drains -p '${other}'`;
    expect(run("drain_checks_run restarts b", createMachine({ before })).stderr).toContain("has been modified");
    expect(check("restarts b")).toContain("has not recovered from the drain of a");
  });

  test.each([
    ["leaves", ["b"], false],
    ["leaves", ["a", "b"], true],
    ["restarts", ["a", "b"], true],
  ])("a pod that fits nowhere, after a node %s and with the list %j", async (purpose, listed, isAwaited) => {
    await api.create([workload("StatefulSet", "db", 3), pod("db-0", "a"), pod("db-1", "a"), allowlist(...listed)]);
    expect(drain("a", purpose).status).toBe(0);
    await api.create([workload("StatefulSet", "db", 1, 3, { existing: 2 }), pod("db-0")]);
    const later = createMachine({
      date: '[ "$1" != +%s ] || exec /bin/date -d "+10 seconds" +%s; exec /bin/date "$@"',
    });
    expect(check("recovered a", later) !== "").toBe(isAwaited);
  });

  test("the number of requests does not depend on the number of pods and volumes", async () => {
    const countRequests = async (names: string[]) => {
      const objects = names.flatMap((name) => [workload("StatefulSet", name, 3), pod(`${name}-0`, "a")]);
      await api.create([...objects, ...names.flatMap((name) => [volume(name), attachment(name, "a")])]);
      const machine = createMachine();
      for (const name of ["restarts", "detached", "recovered"]) check(`${name} a`, machine);
      return machine.read("calls").match(/^kubectl/gm).length;
    };
    expect(await countRequests(["few"])).toBe(await countRequests(Array.from({ length: 20 }, (_, i) => `many${i}x`)));
  });
});

describe("evictions", () => {
  test("a pod gets its grace period although the time limit is shorter", async () => {
    await api.create([pod("slow-0", "a", { terminationGracePeriodSeconds: 3600 })]);
    const stop = "kubectl delete pod slow-0 --force >/dev/null 2>&1";
    const before = `[[ $* != *status.phase* ]] || { echo >>$there/lists; [ "$(wc -l <$there/lists)" != 7 ] || ${stop}; }`;
    const { status, stderr } = run("drain_node a restarts say drain_mark", createMachine({ before, sleep: "" }));
    expect([status, stderr]).toEqual([0, expect.stringContaining("the grace period of default/slow-0 ends at")]);
  });

  test("a pod that outlasts its grace period fails the drain", async () => {
    await api.create([pod("slow-0", "a", { terminationGracePeriodSeconds: 1 })]);
    expect(drain("a")).toMatchObject({ status: 1, stderr: expect.stringContaining("remaining on a: default/slow-0") });
  });
});

describe("volumes", () => {
  beforeAll(() => api.create([volume("data"), volume("logs")]));

  test.each([
    ["the Node", [node("a", "True", ["data"])]],
    ["a VolumeAttachment", [attachment("data", "a"), attachment("logs", "b")]],
    ["both", [node("a", "True", ["data"]), attachment("data", "a")]],
  ])("a volume that is attached according to %s fails the drain", async (_, objects) => {
    await api.create(objects);
    const { status, stderr } = drain("a");
    expect([status, stderr]).toEqual([1, expect.stringContaining("still attached: data (claim default/data-claim)\n")]);
  });

  test("the volume of a DaemonSet, and a dead node, delay nothing", async () => {
    const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "logs-claim" } }];
    await api.create([
      node("a", "True", ["logs"]),
      attachment("logs", "a"),
      pod("agent-x", "a", { kind: "DaemonSet", volumes }),
    ]);
    await api.create([node("b", "Unknown", ["data"]), attachment("data", "b")]);
    expect(check("detached a") + check("detached b")).toBe("");
  });

  test.each([
    ["Unknown", 1, true],
    ["Unknown", 0, false],
    ["False", 1, false],
  ])(
    "a release with the status %s, and the result %i of a connection to the kubelet",
    async (ready, refused, taints) => {
      await api.create([node("a", ready), attachment("data", "a")]);
      const before = "[[ $* != *NoExecute ]] || kubectl delete volumeattachment csi-data >/dev/null";
      const machine = createMachine({ before, timeout: `exit ${refused}` });
      expect(machine.step("membership/storage.sh", ["release", "a"]).status).toBe(0);
      expect(/taint node a .*out-of-service=/.test(machine.read("calls"))).toBe(taints);
      expect(await api.kubectl(["get", "node", "a", "-o", "jsonpath={.spec.taints}"])).toBe("");
    },
  );

  test("the survey finds the bound volumes that only one node can use, by any label", async () => {
    const require = (key, operator, ...values) => ({
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator, values }] }] } },
    });
    await api.create([node("a", "True", [], { zone: "1", disk: "x" }), node("b", "Unknown", ["data"], { zone: "1" })]);
    await api.create([
      volume("own", require("disk", "Exists")),
      volume("zonal", require("zone", "In", "1")),
      pod("db-0", "b"),
    ]);
    await api.create([volume("free", require("disk", "In", "x"), "Released"), volume("old", require("id", "In", "c"))]);
    const storage = parseStorage(createMachine().step("membership/storage.sh", ["survey"]).stdout);
    const find = (name) => findLocalVolumes(storage, name).map((each) => `${each.name} ${each.claim.name}`);
    expect(["a", "b", "c"].map(find)).toEqual([["own own-claim"], [], ["old old-claim"]]);
    expect(storage).toMatchObject({
      nodes: [{ holdsVolumes: false }, { holdsVolumes: true }],
      pods: [{ set: "default/db", node: "b" }],
    });
  });
});

describe("a worker", () => {
  const asWorker = "kube_use /etc/kubernetes/kubelet.conf";

  test("gets the result of a check from a control-plane node", async () => {
    await api.create([attachment("data", "a")]);
    const serve = "sleep() { (kube_use /etc/kubernetes/admin.conf && relay_answer_all); }";
    const { status, stdout } = run(`${asWorker}; ${serve}; drain_check restarts a; drain_check detached a`);
    expect([status, stdout.trim()]).toEqual([1, expect.stringMatching(/^still attached: data/)]);
    expect(await api.kubectl(["get", "nodes", "-l", "kubeadm-ha/drain-check", "-o", "name"])).toBe("");
  });

  test("is not drained if no control-plane node responds", async () => {
    await api.create([pod("db-0", "a")]);
    const { status, stderr } = run(`${asWorker}; sleep() { SECONDS=$((SECONDS + 60)); }; drain_node a restarts say :`);
    expect([status, stderr]).toEqual([1, expect.stringContaining("no control-plane node has responded")]);
    expect(await listPods()).toEqual(["db-0"]);
  });

  test("is drained with a warning in a cluster that an earlier release manages", async () => {
    await api.create([pod("db-0", "a")]);
    const machine = createMachine({ before: "[[ $* != *can-i* ]] || { echo no; exit 1; }" });
    const { status, stderr } = run(`${asWorker}; drain_node a restarts say :; drain_await_workloads a`, machine);
    expect([status, stderr]).toEqual([0, expect.stringMatching(/neither workloads nor volumes.*'pulumi up'/)]);
    expect(await listPods()).toEqual([""]);
  });
});
