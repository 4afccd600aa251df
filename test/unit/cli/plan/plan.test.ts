import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { previewIn, readPreview } from "../../../../cli/lib/preview/preview";
import { buildPlan, type Plan } from "../../../../cli/plan/build-plan";
import { buildPage } from "../../../../cli/plan/page";
import { markdown, table } from "../../../../cli/plan/render";
import { textOf } from "../../../support/docs";
import { planText } from "../../../support/pulumi/plan";
import { digestOf, previewOf, streamOf } from "../../../support/pulumi/previews";
import { type PlannedCreation, recordCreation } from "../../../support/pulumi/urns";

// test/integration/golden.test.ts checks the plans of real Pulumi previews. This file builds previews from mocks, for
// cases that would be slow to produce with Pulumi.

const plan = (preview: string) => buildPlan(readPreview(preview));
const page = (preview: string) => markdown(buildPage(plan(preview)));
/** Returns one string for each event in a `kubeadm-ha plan` result: the action, followed by the machine names. */
const events = ({ clusters }: Plan) =>
  clusters.flatMap((cluster) => cluster.events.map(({ action, machines }) => [action, ...machines].join(" ")));

/** The preview steps that create a lab cluster with external etcd. */
let creation: PlannedCreation[];
const name = "lab-external-etcd";
const change = (changes: { [name: string]: string }) =>
  previewOf(creation, Object.fromEntries(Object.entries(changes).map(([step, op]) => [`${name}-${step}`, op])));

beforeAll(async () => {
  creation = await recordCreation(`Pulumi.${name}.yaml`);
});

describe("the step catalog", () => {
  const knowsAll = (all: PlannedCreation[]) => {
    for (const op of ["create", "update", "replace", "delete"]) {
      const changes = Object.fromEntries(all.map(({ urn }) => [urn.split("::")[3], op]));
      const { clusters, others } = plan(previewOf(all, changes));
      // vms.test.ts covers the updates of instances, whose effect depends on the changed inputs.
      const unknown = clusters.flatMap((each) => each.unknown);
      expect(unknown.filter((each) => op !== "update" || !each.includes(":Instance "))).toEqual([]);
      expect(clusters).toHaveLength(1);
      expect(others).toEqual({});
    }
  };

  test("covers every resource of a cluster with external etcd", () => knowsAll(creation));

  test("covers a cluster with kubeadm-managed certificates and two encryption keys", async () => {
    const keys = (config: object) => {
      const { cluster } = config as { cluster: object };
      return { ...config, cluster: { ...cluster, security: { encryption: { keys: ["b", "a"] } } } };
    };
    const other = await recordCreation("Pulumi.lab-kubeadm-certs.yaml", keys);
    knowsAll(other);
    // Two clusters in one program get the same plans as they do separately.
    const [first, second, ...rest] = plan(digestOf([...creation, ...other])).clusters;
    expect([first, second]).toEqual([creation, other].flatMap((all) => plan(digestOf(all)).clusters));
    expect(rest).toEqual([]);
  });

  // The AWS provider is not available in tests, so this test builds the preview from Pulumi mocks.
  test("covers every resource of a new cluster on AWS", async () => {
    const aws = await recordCreation("Pulumi.aws.example.yaml");
    knowsAll(aws);
    const preview = digestOf(aws);
    const golden = join(__dirname, "../../../fixtures/golden/aws-creation");
    await expect(planText(JSON.parse(preview))).toMatchFileSnapshot(`${golden}.txt`);
    await expect(page(preview)).toMatchFileSnapshot(`${golden}.md`);
  });

  test("does not stop a load balancer if only its removal hook is deleted", async () => {
    const prod = await recordCreation("Pulumi.static.example.yaml");
    const [{ urn }] = prod.filter((step) => step.urn.endsWith("-lb-1-leave"));
    const [, cluster] = /::([^:]+)-lb-1-leave$/.exec(urn) ?? [];
    const ended = (configure: string) =>
      events(plan(previewOf(prod, { [`${cluster}-lb-1-leave`]: "delete", [`${cluster}-lb-1-configure`]: configure })));
    expect(ended("replace")).toEqual(["reload lb-1"]);
    expect(ended("delete")).toEqual(["end-balancer lb-1"]);
  });

  test("names a step from a later version, or with an unknown Pulumi operation, as unknown", () => {
    const [{ urn, newState }] = creation.filter((step) => step.urn.endsWith("-cp-1-join"));
    const newer = { op: "create", urn: urn.replace(/-join$/, "-bless"), newState };
    expect(page(digestOf([...creation, newer]))).toMatch(
      new RegExp(`^\\*\\*.*cannot predict .*\`command:remote:Command ${name}-cp-1-bless\``, "m"),
    );
    expect(plan(change({ "cp-1-join": "ponder" })).clusters[0].unknown).toEqual([
      `command:remote:Command ${name}-cp-1-join`,
    ]);
  });
});

test("reads a preview that PowerShell saved as UTF-16 with CRLF line endings", async () => {
  const file = join(mkdtempSync(join(tmpdir(), "previews-")), "preview.json");
  for (const preview of [digestOf(creation), streamOf(creation)]) {
    writeFileSync(file, `\ufeff${preview.replaceAll("\n", "\r\n")}\r\n`, "utf16le");
    expect(await previewIn(file)).toEqual(readPreview(preview));
  }
});

test("removes the etcd member before its machine is destroyed, and prepares the replacement before it joins", () => {
  const replaced = ["machines-etcd-1", "etcd-1-leave", "etcd-1-prepare", "etcd-1-join"];
  const { clusters } = plan(change(Object.fromEntries(replaced.map((step) => [step, "replace"]))));
  expect(events({ clusters } as Plan)).toEqual([
    "leave-etcd-for-another etcd-1",
    "machine-anew etcd-1",
    "prepare etcd-1",
    "join-etcd etcd-1",
  ]);
  expect(clusters[0].events.map(({ etcd }) => etcd)).toEqual([
    { voters: [3, 2], quorum: [2, 2], mayFail: [1, 0] },
    { voters: [2], quorum: [2], mayFail: [0] },
    { voters: [2], quorum: [2], mayFail: [0] },
    { voters: [2, 3], quorum: [2, 2], mayFail: [0, 1] },
  ]);
  expect(clusters[0].lost).toEqual([{ what: "the machine", name: "etcd-1" }]);
});

test("predicts that the update fails if etcd would keep fewer than 2 voting members", () => {
  expect(page(change({ "etcd-1-leave": "replace", "etcd-2-leave": "replace" }))).toMatch(
    /\*\*The update will fail: .*at least 2 voting members/,
  );
});

test("shortens a list of a thousand machines", () => {
  const [{ urn, newState }] = creation.filter((step) => step.urn.endsWith("-cp-1-join"));
  const joins = Array.from({ length: 1000 }, (_, i) => ({
    op: "create",
    urn: urn.replace(/cp-1-join$/, `cp-${i + 1000}-join`),
    newState: { ...newState, parent: newState.parent.replace(/cp-1$/, `cp-${i + 1000}`) },
  }));
  expect(page(digestOf([...creation, ...joins]))).toMatch(/`cp-1016` and 985 more \|/);
});

test("reports the loss of all data and of the API if the generation changes", () => {
  const text = page(change({ init: "replace", "etcd-init": "replace" }));
  expect(text).toMatch(/^\*\*Permanently destroyed: .*all data in /);
  expect(text).toContain("API are destroyed");
});

test("lists a replaced CA and a deleted service account key as permanently destroyed", () => {
  const lost = plan(change({ "pki-ca": "replace", "pki-service-account-key": "delete" })).clusters[0].lost;
  expect(lost).toEqual([
    { what: "the service account key", name: `${name}-pki-service-account-key` },
    { what: "the CA", name: `${name}-pki-ca` },
  ]);
});

describe("a preview without --show-sames", () => {
  test("gives the same events without etcd figures, and the plan recommends --show-sames", () => {
    const changes = { "cp-1-join": "replace", "rollout-cp-2": "replace", "lb-1-configure": "replace" };
    const complete = change({ ...changes, dissolve: "update" });
    const { steps, changeSummary } = JSON.parse(complete);
    const rollout = steps.find(({ urn }: PlannedCreation) => urn.endsWith("-rollout-cp-2"));
    rollout.newState.inputs.create = "bash -s -- rollout/control-plane.sh cp-2";
    const short = { steps: steps.filter(({ op }: { op: string }) => op !== "same"), changeSummary };
    const { clusters, leftOut } = plan(JSON.stringify(short));
    expect(leftOut).toBe(creation.length - 4);
    expect(events({ clusters } as Plan)).toEqual(["reload lb-1", "join cp-1", "rollout cp-2"]);
    expect(clusters[0].events.flatMap(({ etcd }) => etcd ?? [])).toEqual([]);
    expect(page(JSON.stringify(short))).toContain("`pulumi preview --json --show-sames`");
  });

  test("assigns steps to clusters by name, or to an unnamed cluster if no name matches", () => {
    const urn = (types: string, name: string) => `urn:pulumi:s::p::${types}::${name}`;
    const [cluster, host] = [
      "kubeadm-ha:index:KubeadmCluster",
      "kubeadm-ha:index:KubeadmCluster$kubeadm-ha:index:Host",
    ];
    const prepare = (name: string) => ({
      op: "replace",
      urn: urn(`${host}$command:remote:Command`, `${name}-prepare`),
      newState: { parent: urn(host, name) },
    });
    const settings = { op: "update", urn: urn(cluster, "prod"), oldState: {}, newState: {} };
    const preview = { steps: [settings, prepare("prod-cp-1"), prepare("test-cp-1")], changeSummary: { same: 40 } };
    expect(plan(JSON.stringify(preview)).clusters.map(({ name, events }) => [name, events[0].machines])).toEqual([
      ["?", ["test-cp-1"]],
      ["prod", ["cp-1"]],
    ]);
  });
});

test("an event log gives the same events, and the plan reports that their order is unknown", () => {
  const changes = { "etcd-1-leave": "delete", "lb-1-configure": "replace" };
  const log = streamOf(JSON.parse(change(changes)).steps);
  expect(plan(log)).toEqual({ ...plan(change(changes)), ordered: false });
  expect(page(log)).toContain("The order of the rows is unknown");
  expect(page(change(changes))).not.toContain("The order of the rows is unknown");
});

test("no output format contains the value of any input", () => {
  const marked = (word: string) => ({
    kubernetesVersion: `${word} 1.36.3`,
    apiServer: { extraArgs: { token: `${word}0` } },
    triggers: [`${word}1`, `${word}2`, { "kubeadm.yaml": `${word}3` }],
    create: `${word}4`,
    stdin: `${word}5`,
    machine: `${word}6`,
  });
  const steps = creation.map(({ urn, newState }) => ({
    op: "replace",
    urn,
    oldState: { ...newState, inputs: marked("hunter") },
    newState: { ...newState, inputs: marked("secret") },
  }));
  const summary = { changeSummary: {}, diagnostics: [{ severity: "error", message: "secret7" }] };
  const all = plan(JSON.stringify({ steps, ...summary }));
  const texts = [markdown(buildPage(all)), table(buildPage(all)), JSON.stringify(all)];
  for (const text of texts) {
    expect(text).not.toMatch(/hunter|secret\d/);
    expect(text).toContain("kubeadm.yaml");
  }
});

test("summarizes other resources in one line and shows their names as code, not as Markdown", () => {
  const other = (op: string, name: string) => ({ op, urn: `urn:pulumi:s::p::aws:s3/bucket:Bucket::${name}` });
  const text = page(digestOf([other("delete", "logs | `**x**`"), other("create", "new"), other("same", "old")]));
  expect(text).toBe("Other resources: delete `aws:s3/bucket:Bucket logs | **x** `; create 1.\n");
});

test("names the add-ons that change", async () => {
  const manifest = "{apiVersion: v1, kind: Namespace, metadata: {name: a}}";
  const addons = ["storage", "web"].map((name) => ({ name, manifest }));
  const all = await recordCreation("Pulumi.lab.yaml", (config) => ({
    ...config,
    cluster: { ...config.cluster, addons },
  }));
  const preview = previewOf(all, { "lab-addons-web-apply": "create" });
  expect(plan(preview).clusters[0].events).toMatchObject([{ action: "addons", addons: ["web"] }]);
  expect(page(preview)).toContain("add-ons: `web` |");
});

test("the example in the README matches the golden plan", () => {
  expect(textOf("README.md").replaceAll(/^> ?/gm, "")).toContain(textOf("test/fixtures/golden/5-to-3.md"));
});

test("prints only one short line if nothing changes", () =>
  expect(page(digestOf(creation.map((step) => ({ ...step, op: "same" }))))).toBe("Nothing changes.\n"));

test("starts with a warning if the preview failed", () => {
  const failed = { changeSummary: {}, diagnostics: [{ severity: "error", message: "x" }] };
  expect(page(JSON.stringify(failed))).toMatch(/^\*\*The preview failed/);
});

test.each(["", "{}", "[]", "null", "Previewing update (lab)", '{"summary":"x"}', '{"sequence":1}\nno'])(
  "rejects input that is not a preview: %j",
  (text) => {
    const problem = text === "" ? "empty" : "not a Pulumi preview";
    expect(() => readPreview(text)).toThrow(new RegExp(`${problem}; expected: .*'pulumi preview --json`));
  },
);
