import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readPreview } from "../../cli/lib/preview/preview";
import { toPreview } from "../../cli/lib/preview/state";
import { StackState } from "../../cli/lib/stack-state";
import { findClusters } from "../../cli/picture/drawn";
import { buildPlan } from "../../cli/plan/build-plan";
import { buildPage } from "../../cli/plan/page";
import { markdown } from "../../cli/plan/render";
import { planText } from "../support/pulumi/plan";
import { Plans } from "../support/pulumi/plans";
import { type YesMachine, YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Compares the previews of common edits with the files in test/fixtures/golden. Review a change to those files as you
// would review code. The .txt files list Pulumi's operations, and the .md files hold the output of `kubeadm-ha plan`.
// The real program and the real Pulumi create the state and the previews. The machines are test doubles that run
// nothing and report success, so these tests check the plan and not its effect on a cluster.
//
// `npx vitest run test/integration/golden.test.ts -u` regenerates the files.

const machines = new YesMachines();
const known = new Map<string, YesMachine>();

beforeAll(async () => {
  const names = ["lb-1", "lb-2", "cp-1", "cp-2", "cp-3", "cp-4", "cp-5", "new", "general-1", "general-2", "general-3"];
  for (const [i, name] of [...names, "etcd-1", "etcd-2", "etcd-3", "etcd-4"].entries())
    known.set(name, await machines.start(name, 10 + i));
});
afterAll(() => machines.stop());

/** Looks up machines by name. `cp-1@new` means the machine `new` under the name cp-1. */
const list = (...names: string[]) =>
  names.map((each) => {
    const [name, other = name] = each.split("@");
    return { ...known.get(other), name };
  });

const [key, otherKey] = [newSshKey(), newSshKey()];

function config({
  controlPlanes = ["cp-1", "cp-2", "cp-3"],
  workers = ["general-1", "general-2"],
  etcd = [] as string[],
  labels = {},
  firstLabels = undefined,
  cluster = {},
  sshPrivateKey = key.private,
}) {
  return {
    machines: {
      source: "static",
      controlPlanes: list(...controlPlanes).map((each, i) => (i === 0 ? { ...each, labels: firstLabels } : each)),
      loadBalancers: list("lb-1", "lb-2"),
      etcd: list(...etcd),
      workerPools: workers.length > 0 ? [{ name: "general", labels, machines: list(...workers) }] : [],
    },
    cluster: { kubernetesVersion: "1.36.3", loadBalancer: { virtualAddress: "10.0.0.9" }, ...cluster },
    sshPrivateKey,
  };
}

const removed = (name: string) => `${name} will be drained and reset, because it is no longer in the configuration`;
const nodes = ["cp-1", "cp-2", "cp-3", "general-1", "general-2"];

/** The lines of Pulumi's own preview that name a disrupted machine. */
const announcements = {
  "replace-the-first-by-name": [removed("cp-1")],
  "replace-the-first-in-place": ["cp-1 will be drained and reset, because a new machine replaces it"],
  "worker-pool-gone": [removed("general-1"), removed("general-2")],
  "5-to-3": [removed("cp-2"), removed("cp-4")],
  upgrade: nodes.map((name) => `${name} will be drained for the upgrade to Kubernetes 1.37.2`),
  "etcd-machine": ["etcd-2 will be removed from etcd and reset, because it is no longer in the configuration"],
};

/** Previews a configuration, and compares the result with the golden files `<name>.txt` and `<name>.md`. */
async function expectGolden(plans: Plans, name: string, config: object): Promise<void> {
  const preview = await plans.preview(config);
  const { diagnostics = [] } = JSON.parse(preview);
  const announced = diagnostics.flatMap(({ message }) => /\S+ will be .*/.exec(message)?.[0] ?? []);
  expect(announced).toEqual(announcements[name] ?? []);
  const golden = join(__dirname, "../fixtures/golden", name);
  await expect(planText(JSON.parse(preview))).toMatchFileSnapshot(`${golden}.txt`);
  await expect(markdown(buildPage(buildPlan(readPreview(preview))))).toMatchFileSnapshot(`${golden}.md`);
}

describe("with stacked etcd", () => {
  let plans: Plans;
  beforeAll(async () => {
    plans = await Plans.begin();
  });
  afterAll(() => plans.end());

  test("plans the creation of a cluster", async () => {
    await expectGolden(plans, "creation", config({}));
    await plans.up(config({}));
    // `kubeadm-ha picture` must find the same cluster in the state as in a preview.
    const [preview, state] = [
      readPreview(await plans.preview(config({}))),
      toPreview(new StackState(JSON.parse(await plans.state()))),
    ];
    expect(findClusters(state)).toEqual(findClusters(preview));
    expect(findClusters(state)[0].controlPlanes).toHaveLength(3);
  });

  test.each([
    ["scaling from 3 to 5 control-plane nodes", "3-to-5", { controlPlanes: ["cp-1", "cp-2", "cp-3", "cp-4", "cp-5"] }],
    ["replacing cp-1 under a new name", "replace-the-first-by-name", { controlPlanes: ["cp-4", "cp-2", "cp-3"] }],
    [
      "replacing cp-1 under the same name",
      "replace-the-first-in-place",
      { controlPlanes: ["cp-1@new", "cp-2", "cp-3"] },
    ],
    ["adding a worker", "one-worker-more", { workers: ["general-1", "general-2", "general-3"] }],
    ["removing a worker pool", "worker-pool-gone", { workers: [] }],
    ["a new API server flag", "api-server-flag", { cluster: { apiServer: { extraArgs: { "event-ttl": "2h" } } } }],
    ["a Kubernetes upgrade", "upgrade", { cluster: { kubernetesVersion: "1.37.2" } }],
    ["a new worker label", "label", { labels: { disk: "ssd" } }],
    ["a new label on a control-plane node", "control-plane-label", { firstLabels: { disk: "ssd" } }],
    ["a new kubelet setting", "kubelet-setting", { cluster: { kubelet: { maxPods: 42 } } }],
    ["a new SSH key", "ssh-key", { sshPrivateKey: otherKey.private }],
  ])("plans %s", async (_, name, changes) => {
    await expectGolden(plans, name, config(changes));
  });

  test("a patch upgrade drains no node, and a removed load balancer is named", async () => {
    const changed = config({ cluster: { kubernetesVersion: "1.36.8" } });
    changed.machines.loadBalancers.pop();
    expect((await plans.warnings(changed)).filter((line) => line.includes(" will be "))).toEqual([
      expect.stringContaining("lb-2 will be taken out of service and reset"),
    ]);
  });

  test("after a failed update, the preview still names a removed node, and a kubelet setting may restart pods", async () => {
    machines.onStep = ({ script }) => {
      if (script === "rollout/control-plane.sh") throw new Error("interrupted");
    };
    const workers = ["general-1"];
    const failing = config({ workers, cluster: { apiServer: { extraArgs: { "event-ttl": "2h" } } } });
    await expect(plans.up(failing)).rejects.toThrow("interrupted");
    machines.onStep = () => {};
    const preview = await plans.preview(config({ workers, cluster: { kubelet: { maxPods: 42 } } }));
    expect(preview).toContain(removed("general-2"));
    expect(buildPlan(readPreview(preview)).clusters[0].events[0].action).toBe("rollout");
    await plans.up(config({}));
  });

  const five = { controlPlanes: ["cp-1", "cp-2", "cp-3", "cp-4", "cp-5"], sshPrivateKey: otherKey.private };

  test("runs no step for a new SSH key, and uses that key for later steps", async () => {
    machines.forget();
    await plans.up(config({ sshPrivateKey: otherKey.private }));
    expect(machines.scripts).toEqual([]);
    await plans.up(config(five));
    expect(machines.scripts).toContain("load-balancer/load-balancer.sh");
    expect([...machines.logins]).toEqual([otherKey.public]);
  });

  test("plans scaling from 5 to 3 control-plane nodes", async () => {
    const three = config({ ...five, controlPlanes: ["cp-1", "cp-3", "cp-5"] });
    await expectGolden(plans, "5-to-3", three);
  });

  test("migrates the 0.1 worker step without running its delete command, which removes all workers", async () => {
    await plans.edit("test-former", (resource) => {
      const [stack] = resource.urn.split("kubeadm-ha:index:");
      const types = "kubeadm-ha:cluster:KubeadmCluster$kubeadm-ha:workers:WorkerPools$command:remote:Command";
      resource.urn = `${stack}${types}::test-workers-settle`;
      resource.parent = `${stack}pulumi:pulumi:Stack::kubeadm-ha-test`;
      const commands = { create: "let them stay", delete: "let them leave", stdin: "with this" };
      for (const part of [resource.inputs, resource.outputs]) Object.assign(part, commands);
    });
    await expectGolden(plans, "from-0.1", config(five));
    machines.forget();
    await plans.up(config(five));
    expect(machines.scripts).toEqual([]);
  });

  test("plans an update in which only the text of the scripts changed", async () => {
    plans.editScripts();
    await expectGolden(plans, "script-text", config(five));
  });
});

test("plans the replacement of an external etcd member", async () => {
  const plans = await Plans.begin();
  try {
    await plans.up(config({ etcd: ["etcd-1", "etcd-2", "etcd-3"] }));
    const changed = config({ etcd: ["etcd-1", "etcd-4", "etcd-3"] });
    await expectGolden(plans, "etcd-machine", changed);
  } finally {
    plans.end();
  }
});
