import { describe, expect, test } from "vitest";
import type { Elsewhere } from "../../../support/shell/elsewhere";
import { outdatedNode, readManifests, staticPods, takeEvents } from "../../../support/shell/outdated-node";

/** Runs `minor_version_apply` or `minor_version_undo`, and returns what happened on the node. */
function run(machine: Elsewhere, action: "apply" | "undo") {
  const result = machine.run(["rollout/rollout", "rollout/minor-version"], `minor_version_${action} cp-1 10.0.0.1`);
  // The controller manager and the scheduler stop in parallel with the other pods.
  const events = takeEvents(machine).filter((event) => !/^stop kube-(controller-manager|scheduler)$/.test(event));
  return { ...result, events };
}

const stopped = ["stop kube-apiserver", "stop etcd"];
const started = (version: string) => staticPods.map((pod) => `start ${version} ${pod}`);
const restarted = (version: string, pods = 0) => `restart ${version} kubelet with ${version} settings and ${pods} pods`;
const rolledBack = [...stopped, "restart containerd", restarted("old"), restarted("old"), ...started("old")];

describe("the upgrade of a kubelet to a new minor version", () => {
  test("starts the kubelet under the etcd lock with no static pods, then starts each pod with its new manifest", () => {
    const machine = outdatedNode("control-plane");
    const { status, stderr, events } = run(machine, "apply");
    expect(status, stderr).toBe(0);
    expect(events).toEqual(["lock etcd", ...stopped, "restart containerd", restarted("new"), ...started("new")]);
    const healthChecks = /127\.0\.0\.1:2379.* endpoint health\n.*\/readyz\n.*:10257\/healthz\n.*:10259\/healthz\n/s;
    expect(machine.read("calls")).toMatch(healthChecks);
  });

  test.each([
    ["fails", "exit 1", 1],
    ["loses its SSH connection", "kill -PIPE $PPID; exit", 141],
    ["times out", "kill -TERM $PPID; exit", 143],
  ])("restores the previous manifests if the step %s", (_, end, expected) => {
    const machine = outdatedNode("control-plane", { systemctl: `[ "$*" != "restart containerd" ] || { ${end}; }` });
    const { status, stderr, events } = run(machine, "apply");
    expect(status, stderr).toBe(expected);
    expect(events).toEqual(["lock etcd", ...stopped, ...started("old")]);
    expect(readManifests(machine)).toEqual(staticPods.map(() => "old"));
  });

  test("stops no pod if the installation fails", () => {
    const machine = outdatedNode("control-plane");
    machine.write("/opt/bundle/bin/runc", "damaged\n");
    expect(run(machine, "apply")).toMatchObject({ status: 1, stderr: expect.stringContaining("bin/runc"), events: [] });
    const { status, stderr, events } = run(machine, "undo");
    expect(status, stderr).toBe(0);
    expect(events).toEqual(["restart containerd", restarted("old", 4)]);
    expect(readManifests(machine)).toEqual(staticPods.map(() => "old"));
  });

  test("is rolled back by starting the old kubelet before the previous pods", () => {
    const etcdctl = "[[ $* != *127.0.0.1*health || ! -e $there/broken || ! -e $cgroups/podetcd-new ]] || exit 1";
    const machine = outdatedNode("control-plane", { etcdctl });
    expect(run(machine, "apply").status).toBe(0);
    machine.note("broken", "");
    const { status, stderr, events } = run(machine, "undo");
    expect(status, stderr).toBe(0);
    expect(events).toEqual(rolledBack);
  });

  test("takes the etcd lock again before a rollback stops a healthy member", () => {
    const machine = outdatedNode("control-plane");
    expect(run(machine, "apply").status).toBe(0);
    const { status, stderr, events } = run(machine, "undo");
    expect(status, stderr).toBe(0);
    expect(events).toEqual(["lock etcd", ...rolledBack]);
  });
});
