import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { readPreview } from "../../../../cli/lib/preview/preview";
import { drawing } from "../../../../cli/picture/drawing";
import { findClusters } from "../../../../cli/picture/drawn";
import { buildPlan, type ClusterPlan } from "../../../../cli/plan/build-plan";
import { buildPage } from "../../../../cli/plan/page";
import { markdown } from "../../../../cli/plan/render";
import { digestOf } from "../../../support/pulumi/previews";

// test/fixtures/previews/README.md describes how each preview was recorded.

interface RecordedStep {
  op: string;
  urn: string;
  oldState?: { parent?: string; inputs?: Record<string, unknown> };
  newState?: { parent?: string; inputs?: Record<string, unknown> };
  detailedDiff?: object | null;
}

const recorded = (name: string) =>
  gunzipSync(readFileSync(join(__dirname, `../../../fixtures/previews/${name}.json.gz`))).toString();
const stepsOf = (name: string): RecordedStep[] => JSON.parse(recorded(name)).steps;
const page = (preview: string) => markdown(buildPage(buildPlan(readPreview(preview))));
const eventsOf = ({ events }: ClusterPlan) => events.map(({ action, machines }) => [action, ...machines].join(" "));

function clusterOf(preview: string): ClusterPlan {
  const { clusters } = buildPlan(readPreview(preview));
  expect(clusters).toHaveLength(1);
  return clusters[0];
}

/** Returns how `kubeadm-ha picture` highlights each machine, for example as "replaced". Omits unchanged machines. */
function marksOf(preview: string): Record<string, string> {
  const [{ controlPlanes, front, pools }] = findClusters(readPreview(preview));
  const machines = [...controlPlanes, ...front.members, ...pools.flatMap((pool) => pool.machines)];
  return Object.fromEntries(machines.flatMap(({ name, mark }) => (mark === undefined ? [] : [[name, mark]])));
}

/** Returns a recorded preview in which every resource is unchanged, except for the resources named in `changes`. */
function edited(changes: Record<string, (step: RecordedStep) => Partial<RecordedStep>>): RecordedStep[] {
  return stepsOf("connection").map((step) => {
    const same = { ...step, op: "same", detailedDiff: null };
    return { ...same, ...changes[step.urn.split("::")[3]]?.(same) };
  });
}

const replaced = (before: unknown[], after: unknown[]) => (step: RecordedStep) => ({
  op: "replace",
  oldState: { ...step.oldState, inputs: { ...step.oldState?.inputs, triggers: before } },
  newState: { ...step.newState, inputs: { ...step.newState?.inputs, triggers: after } },
});

const computed = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

function expectSameMembers(preview: string): void {
  const cluster = clusterOf(preview);
  expect(eventsOf(cluster).filter((event) => /^(init|join|leave|reset|balance|end-|unknown)/.test(event))).toEqual([]);
  expect(cluster).toMatchObject({ lost: [], refused: [], drained: [], unknown: [], api: { state: "stays" } });
  expect(new Set(cluster.events.flatMap(({ etcd }) => etcd?.voters))).toEqual(new Set([3]));
  expect(Object.values(marksOf(preview)).filter((mark) => mark !== "changed")).toEqual([]);
}

describe("if no machine is added, removed or replaced", () => {
  test.each(["connection", "forced", "becomes-secret", "becomes-secret-events", "becomes-plain"])(
    "no machine joins or leaves: %s",
    (name) => expectSameMembers(recorded(name)),
  );

  test("an update of the connection only reruns steps", () => {
    expect(eventsOf(clusterOf(recorded("connection")))).toEqual(["rerun cp-1 cp-2 cp-3 general-1 lb-1 lb-2"]);
    expect(marksOf(recorded("connection"))).toEqual({});
  });

  test("--replace restarts no etcd member and reloads no load balancer", () => {
    expect(eventsOf(clusterOf(recorded("forced"))).filter((event) => /^(rollout|reload|keys)/.test(event))).toEqual([]);
  });

  test.each(["becomes-secret", "becomes-plain"])("no file is reported as changed: %s", (name) => {
    expect(clusterOf(recorded(name)).events.flatMap(({ files }) => files)).toEqual([]);
  });

  test("updated removal hooks and a new StateRecord produce no events", () => {
    const update = () => ({ op: "update", detailedDiff: { delete: {}, stdin: {} } });
    const steps = edited({ "test-cp-1-leave": update, "test-general-1-leave": update });
    const [{ urn: cluster }] = steps.filter(({ urn }) => urn.endsWith(":KubeadmCluster::test"));
    const record = (urn: string, parent?: string) => ({ op: "create", urn, newState: { parent } });
    const records = [
      record(
        cluster.replace("::test", () => "$kubeadm-ha:index:StateRecord::test-record"),
        cluster,
      ),
      record(cluster.replace("KubeadmCluster::test", "StateRecord::test-record")),
    ];
    const preview = digestOf([...steps, ...records]);
    expect(clusterOf(preview)).toMatchObject({ events: [], unknown: [], api: { state: "stays" } });
    expect(page(preview)).not.toMatch(/record/i);
  });

  test("an updated certificate is not renewed, and an updated CA is not created", () => {
    const update = () => ({ op: "update" });
    expect(clusterOf(digestOf(edited({ "test-pki-ca": update, "test-pki-admin": update }))).events).toEqual([]);
  });
});

describe.each(["from-0.1", "from-0.1-virtual-address"])("a stack of version 0.1: %s", (name) => {
  test("is planned as one cluster that keeps its members and its API", () => expectSameMembers(recorded(name)));

  test("lists no changed files, because version 0.1 stored no fingerprints", () => {
    expect(clusterOf(recorded(name)).events.flatMap(({ files }) => files)).toEqual([]);
  });
});

describe("if the identity of a machine is hidden", () => {
  test("a secret identity that the provider reports as changed is a new machine", () => {
    const cluster = clusterOf(recorded("secret-new-machine"));
    expect(eventsOf(cluster)).toEqual(expect.arrayContaining(["leave-for-another cp-1", "join cp-1"]));
    expect(marksOf(recorded("secret-new-machine"))["cp-1"]).toBe("replaced");
  });

  test.each([
    ["new-machine-becomes-secret", "unknown-machine cp-1"],
    ["secret-forced", "unknown-machine cp-1 cp-2 cp-3 general-1 lb-1 lb-2"],
  ])("the plan reports the replacement as unknown and omits the etcd figures: %s", (name, event) => {
    const cluster = clusterOf(recorded(name));
    expect(eventsOf(cluster).filter((each) => /^(init|join|leave|unknown)/.test(each))).toEqual([event]);
    expect(cluster.api?.state).toBe("unknown");
    expect(cluster.events.flatMap(({ etcd }) => etcd ?? [])).toEqual([]);
    expect(page(recorded(name))).toMatch(/\*\*.*whether these machines are replaced: `cp-1`/);
    expect(drawing(findClusters(readPreview(recorded(name)))[0])).toContain(">? unknown</text>");
  });

  test("a computed identity is a new machine if the preview replaces the machine's resource", () => {
    const change = replaced(["i-1"], [computed]);
    const steps = edited({ "test-cp-1-join": change, "test-cp-1-leave": change });
    const urn = (types: string, name: string) => `urn:pulumi:test::kubeadm-ha::kubeadm-ha:index:${types}::${name}`;
    const instance = "AwsMachines$kubeadm-ha:index:AwsInstance";
    const resource = (op: string, urn: string, parent?: string) => ({
      op,
      urn,
      oldState: { parent },
      newState: { parent },
    });
    const machines = [
      resource("same", urn("AwsMachines", "m")),
      resource("same", urn(instance, "m-cp-1"), urn("AwsMachines", "m")),
      resource("replace", urn(`${instance}$aws:ec2/instance:Instance`, "m-cp-1"), urn(instance, "m-cp-1")),
    ];
    expect(eventsOf(clusterOf(digestOf(steps)))).toEqual(["unknown-machine cp-1"]);
    expect(eventsOf(clusterOf(digestOf([...machines, ...steps])))).toEqual([
      "leave-for-another cp-1",
      "machine-anew cp-1",
      "join cp-1",
    ]);
  });

  test("a worker with a computed identity affects neither the API nor the etcd figures", () => {
    const change = replaced(["i-1"], [computed]);
    const cluster = clusterOf(digestOf(edited({ "test-general-1-join": change, "test-general-1-leave": change })));
    expect(cluster).toMatchObject({
      api: { state: "stays" },
      events: [{ action: "unknown-machine", machines: ["general-1"], etcd: { voters: [3] } }],
    });
  });
});

test("a hidden generation is unknown, and only a different generation destroys the cluster", () => {
  const cluster = (after: string) => clusterOf(digestOf(edited({ "test-init": replaced(["1"], [after]) })));
  expect(cluster("[secret]")).toMatchObject({ lost: [], events: [{ action: "unknown-generation" }] });
  expect(cluster("[secret]").api?.state).toBe("unknown");
  expect(cluster("2")).toMatchObject({ lost: [{ name: "test" }], events: [{ action: "init" }] });
});

test("a rollout without a spare voter has no negative figure and does not promise that the API stays up", () => {
  const rollout = replaced(["cp-1", "a", { file: "old" }], ["cp-1", "a", { file: "new" }]);
  const alone = edited({ "test-rollout-cp-1": rollout }).filter(({ urn }) => !/-cp-[23]/.test(urn));
  expect(clusterOf(digestOf(alone))).toMatchObject({
    api: { state: "unknown" },
    events: [{ etcd: { voters: [1], mayFail: [0, 0, 0] } }],
  });
});

test("without --show-sames, the rollout of a worker is not reported as that of a control-plane node", () => {
  const rollout = replaced(["w", "a", { file: "old" }], ["w", "a", { file: "new" }]);
  const steps = edited({ "test-rollout-general-1": rollout }).filter(({ op }) => op !== "same");
  const cluster = clusterOf(JSON.stringify({ steps, changeSummary: { same: 60 } }));
  expect(cluster.events.map(({ action }) => action)).toEqual(["rollout-pool"]);
});

test("an operation that the plan does not know makes the state of the API unknown", () => {
  const text = page(digestOf(edited({ "test-cp-1-join": () => ({ op: "import" }) })));
  expect(text).toContain("does not show whether the API stays up");
  expect(text).not.toContain("Nothing runs");
});

test.each([
  [/-cp-1-leave$/, "`cp-1`"],
  [/KubeadmCluster::/, "all machines"],
])("the plan names a replaced resource that %s depends on", (dependent, machines) => {
  const urn = "urn:pulumi:test::kubeadm-ha::libvirt:index:Domain::vm";
  const steps = edited({}).map((step) =>
    dependent.test(step.urn) ? { ...step, newState: { ...step.newState, dependencies: [urn] } } : step,
  );
  const text = page(digestOf([{ op: "replace", urn, oldState: {}, newState: {} }, ...steps]));
  expect(text).toContain(`\`libvirt:index:Domain vm\` is replaced, and is a dependency of ${machines}.`);
  expect(text).not.toMatch(/The API stays up|Nothing runs/);
});
