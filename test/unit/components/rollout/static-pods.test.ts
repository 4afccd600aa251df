import { describe, expect, test } from "vitest";
import type { Elsewhere } from "../../../support/shell/elsewhere";
import { outdatedNode, readManifests, staticPods, takeEvents } from "../../../support/shell/outdated-node";

/** Runs bash `lines`, which must succeed, and returns what happened on the node. */
function run(machine: Elsewhere, lines: string): string[] {
  const { status, stderr } = machine.run(["rollout/rollout", "rollout/static-pods"], lines);
  expect(status, stderr).toBe(0);
  return takeEvents(machine);
}

/** Runs static_pods_show. The fake API returns an outdated mirror pod until the script has made the call `trigger`. */
function show(trigger: string): string[] {
  const kubectl = `if grep -q '^${trigger}' $there/calls; then echo etcd-old; else echo outdated; fi`;
  const machine = outdatedNode("control-plane", { kubectl });
  machine.input("static-pods/changed", "etcd\n");
  return run(machine, "static_pods_show cp-1");
}

test("does not restart a kubelet that updates the mirror pod in time", () => {
  expect(show("sleep")).toEqual([]);
});

test("restarts a kubelet that could not update the mirror pod while its API server was down", () => {
  expect(show("systemctl restart kubelet")).toEqual(["restart old kubelet with old settings and 4 pods"]);
});

describe("a change to only the etcd manifest", () => {
  function node(): Elsewhere {
    const machine = outdatedNode("control-plane");
    for (const pod of staticPods.slice(1)) machine.input(`wanted/${pod}.yaml`, "old\n");
    return machine;
  }

  const stopped = ["lock etcd", "stop kube-apiserver", "stop etcd"];

  test("stops the API server before etcd, because its requests would otherwise hang", () => {
    const events = run(node(), "static_pods_apply cp-1 10.0.0.1");
    expect(events).toEqual([...stopped, "start new etcd", "start old kube-apiserver"]);
  });

  test("is rolled back in the same order", () => {
    const machine = node();
    run(machine, "static_pods_apply cp-1 10.0.0.1");
    const events = run(machine, "static_pods_undo cp-1 10.0.0.1");
    expect(events).toEqual([...stopped, "start old etcd", "start old kube-apiserver"]);
  });
});

describe("the kubelet's garbage collection of a former pod's logs", () => {
  /** Bash code that leaves the pod's log directory empty and most recently modified, as before its removal. */
  function collect(root: string, pod: string, version: string): string {
    const logs = `${root}/var/log/pods/kube-system_${pod}-cp-1_${pod}-${version}/${pod}`;
    return `mkdir -p ${logs} && touch -d tomorrow ${logs}`;
  }

  test("does not fail the update of a healthy pod", () => {
    const etcdctl = `[ ! -d $cgroups/podetcd-new ] || { ${collect("$root", "etcd", "old")}; }`;
    const machine = outdatedNode("control-plane", { etcdctl });
    run(machine, "static_pods_apply cp-1 10.0.0.1");
    expect(readManifests(machine)).toEqual(["new", "new", "new", "new"]);
  });

  test("does not let etcd stop before the API server", () => {
    const machine = outdatedNode("control-plane");
    const lines = `${collect(machine.root, "kube-apiserver", "older")}; static_pods_end kube-apiserver etcd`;
    expect(run(machine, lines)).toEqual(["stop kube-apiserver", "stop etcd"]);
  });

  test("does not restart the kubelet for a mirror pod that is current", () => {
    const machine = outdatedNode("control-plane", { kubectl: "echo etcd-old" });
    machine.input("static-pods/changed", "etcd\n");
    expect(run(machine, `${collect(machine.root, "etcd", "older")}; static_pods_show cp-1`)).toEqual([]);
  });
});

describe.each([
  { change: "is set", before: "/var/pod logs", after: "/var/pod logs" },
  { change: "was just set", before: "/var/log/pods", after: "/var/pod logs" },
  { change: "was just removed", before: "/var/pod logs", after: "/var/log/pods" },
])("if the kubelet setting podLogsDir $change", ({ before, after }) => {
  function node(): Elsewhere {
    const machine = outdatedNode("control-plane");
    machine.remove("/var/log/pods");
    for (const pod of staticPods) {
      const log = `${before}/kube-system_${pod}-cp-1_${pod}-old/${pod}/0.log`;
      machine.write(log, "");
      machine.link(`/var/log/containers/${pod}-cp-1_kube-system_${pod}-old.log`, log);
    }
    machine.note("pod-logs-dir", after);
    return machine;
  }

  test("the pods are updated in the usual order", () => {
    const apply = "sleep() { SECONDS=$((SECONDS + 10)); command sleep 1; }; static_pods_apply cp-1 10.0.0.1";
    expect(run(node(), apply)).toEqual(run(outdatedNode("control-plane"), apply));
  });
});

test.each([
  { kubelet: "has just started", age: 0, failures: 3, requests: 4 },
  { kubelet: "has run for a minute", age: 60, failures: 3, requests: 0 },
  { kubelet: "never reports a probe", age: 0, failures: 99, requests: expect.toSatisfy((n) => n > 4 && n <= 15) },
])("a manifest is kept until the pod's first sync, for at most 15 s: the kubelet $kubelet", (given) => {
  const curl = `[ ! -e $manifests/kube-apiserver.yaml ] || echo >>$there/requests
    echo 'prober_probe_total{container="coredns",probe_type="Readiness"} 1'
    [ "$(wc -l <$there/requests)" -le ${given.failures} ] ||
      echo 'prober_probe_total{container="kube-apiserver",probe_type="Readiness"} 1'`;
  const machine = outdatedNode("control-plane", { curl });
  machine.write("/proc/uptime", `${given.age}.00 0.00\n`);
  run(machine, "sleep() { SECONDS=$((SECONDS + 1)); command sleep 1; }; static_pods_end kube-apiserver");
  expect(readManifests(machine)).toEqual(["old", "", "old", "old"]);
  expect(machine.read("requests").length).toEqual(given.requests);
});
