import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { register } from "ts-node";
import { beforeAll, describe, expect, test } from "vitest";
import { pageOf } from "../../../../cli/plan/page";
import { type Plan, planOf } from "../../../../cli/plan/plan-of";
import { previewIn, readPreview } from "../../../../cli/plan/preview";
import { markdown, table } from "../../../../cli/plan/render";
import { textOf } from "../../../support/docs";
import { planText } from "../../../support/pulumi/plan";
import { digestOf, previewOf, streamOf } from "../../../support/pulumi/previews";
import { type PlannedCreation, recordCreation } from "../../../support/pulumi/urns";

// test/fixtures/golden/ has what is said of previews of the engine. Here are those that it takes long to come by.

const plan = (preview: string) => planOf(readPreview(preview));
const page = (preview: string) => markdown(pageOf(plan(preview)));
/** What happens, and where. */
const events = ({ clusters }: Plan) =>
  clusters.flatMap((cluster) => cluster.events.map(({ action, machines }) => [action, ...machines].join(" ")));

/** A cluster whose etcd has machines of its own, in the lab. */
let made: PlannedCreation[];
const name = "lab-external-etcd";
const change = (changes: { [name: string]: string }) =>
  previewOf(made, Object.fromEntries(Object.entries(changes).map(([step, op]) => [`${name}-${step}`, op])));

beforeAll(async () => {
  // The program loads its part on AWS by a `require` of its own, which knows nothing of vitest.
  register({ transpileOnly: true });
  made = await recordCreation(`Pulumi.${name}.yaml`);
});

describe("what a step means is known", () => {
  const knowsAll = (all: PlannedCreation[]) => {
    for (const op of ["create", "update", "replace", "delete"]) {
      const changes = Object.fromEntries(all.map(({ urn }) => [urn.split("::")[3], op]));
      const { clusters, others } = plan(previewOf(all, changes));
      expect(clusters.flatMap(({ unknown }) => unknown)).toEqual([]);
      expect(clusters).toHaveLength(1);
      expect(others).toEqual({});
    }
  };

  test("with an etcd of its own", () => knowsAll(made));

  test("with certificates that kubeadm shares, and more than one encryption key", async () => {
    const keys = (config: object) => {
      const { cluster } = config as { cluster: object };
      return { ...config, cluster: { ...cluster, security: { encryption: { keys: ["b", "a"] } } } };
    };
    const other = await recordCreation("Pulumi.lab-kubeadm-certs.yaml", keys);
    knowsAll(other);
    // Both in one program.
    const [first, second, ...rest] = plan(digestOf([...made, ...other])).clusters;
    expect([first, second]).toEqual([made, other].flatMap((all) => plan(digestOf(all)).clusters));
    expect(rest).toEqual([]);
  });

  // There is no provider of AWS for the engine here: this is what it would be asked for.
  test("on AWS, from nothing", async () => {
    const aws = await recordCreation("Pulumi.aws.example.yaml");
    knowsAll(aws);
    const preview = digestOf(aws);
    const golden = join(__dirname, "../../../fixtures/golden/aws-creation");
    await expect(planText(JSON.parse(preview))).toMatchFileSnapshot(`${golden}.txt`);
    await expect(page(preview)).toMatchFileSnapshot(`${golden}.md`);
  });

  test("a load balancer that gets company, or loses it, goes on", async () => {
    const prod = await recordCreation("Pulumi.static.example.yaml");
    const [{ urn }] = prod.filter((step) => step.urn.endsWith("-lb-1-leave"));
    const [, cluster] = /::([^:]+)-lb-1-leave$/.exec(urn) ?? [];
    const ended = (configure: string) =>
      events(plan(previewOf(prod, { [`${cluster}-lb-1-leave`]: "delete", [`${cluster}-lb-1-configure`]: configure })));
    expect(ended("replace")).toEqual(["reload lb-1"]);
    expect(ended("delete")).toEqual(["end-balancer lb-1"]);
  });

  test("one of a later version is named, and so is what the engine does that nobody here has heard of", () => {
    const [{ urn, newState }] = made.filter((step) => step.urn.endsWith("-cp-1-join"));
    const newer = { op: "create", urn: urn.replace(/-join$/, "-bless"), newState };
    expect(page(digestOf([...made, newer]))).toContain(
      `**This version of kubeadm-ha does not know what comes of \`command:remote:Command ${name}-cp-1-bless\`.**`,
    );
    expect(plan(change({ "cp-1-join": "ponder" })).clusters[0].unknown).toEqual([
      `command:remote:Command ${name}-cp-1-join`,
    ]);
  });
});

test("a preview that PowerShell saved, in UTF-16 and with its ends of lines, is the same one", async () => {
  const file = join(mkdtempSync(join(tmpdir(), "previews-")), "preview.json");
  for (const preview of [digestOf(made), streamOf(made)]) {
    writeFileSync(file, `\ufeff${preview.replaceAll("\n", "\r\n")}\r\n`, "utf16le");
    expect(await previewIn(file)).toEqual(readPreview(preview));
  }
});

test("a machine leaves before it is destroyed, and the next one joins when it is prepared", () => {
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

test("where machines would refuse, the plan says that the run stops", () => {
  expect(page(change({ "etcd-1-leave": "replace", "etcd-2-leave": "replace" }))).toContain(
    "**The run will stop: etcd is never left with fewer than 2 voters, unless those that leave are dead.**",
  );
});

test("a thousand machines are no page of names", () => {
  const [{ urn, newState }] = made.filter((step) => step.urn.endsWith("-cp-1-join"));
  const joins = Array.from({ length: 1000 }, (_, i) => ({
    op: "create",
    urn: urn.replace(/cp-1-join$/, `cp-${i + 1000}-join`),
    newState: { ...newState, parent: newState.parent.replace(/cp-1$/, `cp-${i + 1000}`) },
  }));
  expect(page(digestOf([...made, ...joins]))).toMatch(/`cp-1016` and 985 more \|/);
});

test("another generation is another cluster, and so is one that is deleted", () => {
  const anew = page(change({ init: "replace", "etcd-init": "replace" }));
  expect(anew).toMatch(/^\*\*Destroyed for good: .*all that is in /);
  expect(anew).toContain("The API goes.");
});

test("CAs and volumes are lost with what they stand for", () => {
  const lost = plan(change({ "pki-ca": "replace", "pki-service-account-key": "delete" })).clusters[0].lost;
  expect(lost).toEqual([
    { what: "the key of service accounts", name: `${name}-pki-service-account-key` },
    { what: "the CA", name: `${name}-pki-ca` },
  ]);
});

describe("a preview without what does not change", () => {
  test("has the same steps, and no word of voters that it does not know of", () => {
    const changes = { "cp-1-join": "replace", "rollout-cp-2": "replace", "lb-1-configure": "replace" };
    const whole = change({ ...changes, dissolve: "update" });
    const { steps, changeSummary } = JSON.parse(whole);
    const rollout = steps.find(({ urn }: PlannedCreation) => urn.endsWith("-rollout-cp-2"));
    rollout.newState.inputs.create = "bash -s -- rollout/control-plane.sh cp-2";
    const short = { steps: steps.filter(({ op }: { op: string }) => op !== "same"), changeSummary };
    const { clusters, leftOut } = plan(JSON.stringify(short));
    expect(leftOut).toBe(made.length - 4);
    expect(events({ clusters } as Plan)).toEqual(["reload lb-1", "join cp-1", "rollout cp-2"]);
    expect(clusters[0].events.flatMap(({ etcd }) => etcd ?? [])).toEqual([]);
    expect(page(JSON.stringify(short))).toContain("`pulumi preview --json --show-sames` has them");
  });

  test("tells clusters apart by names, as far as these do", () => {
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

test("nothing that an input is set to is in any format, whatever it is called", () => {
  const marked = (word: string) => ({
    kubernetesVersion: `${word} 1.36.3`,
    apiServer: { extraArgs: { token: `${word}0` } },
    triggers: [`${word}1`, `${word}2`, { "kubeadm.yaml": `${word}3` }],
    create: `${word}4`,
    stdin: `${word}5`,
    machine: `${word}6`,
  });
  const steps = made.map(({ urn, newState }) => ({
    op: "replace",
    urn,
    oldState: { ...newState, inputs: marked("hunter") },
    newState: { ...newState, inputs: marked("secret") },
  }));
  const said = { changeSummary: {}, diagnostics: [{ severity: "error", message: "secret7" }] };
  const all = plan(JSON.stringify({ steps, ...said }));
  const texts = [markdown(pageOf(all)), table(pageOf(all)), JSON.stringify(all)];
  for (const text of texts) {
    expect(text).not.toMatch(/hunter|secret\d/);
    expect(text).toContain("kubeadm.yaml");
  }
});

test("what else the program changes is a line, in which nothing is markup", () => {
  const other = (op: string, name: string) => ({ op, urn: `urn:pulumi:s::p::aws:s3/bucket:Bucket::${name}` });
  const text = page(digestOf([other("delete", "logs | `**x**`"), other("create", "new"), other("same", "old")]));
  expect(text).toBe("Other resources: delete `aws:s3/bucket:Bucket logs | **x** `; create 1.\n");
});

test("the example of the documentation is one that the engine's previews are held to", () => {
  expect(textOf("docs/plan.md")).toContain(textOf("test/fixtures/golden/5-to-3.md"));
});

test("no change is said in two words", () =>
  expect(page(digestOf(made.map((step) => ({ ...step, op: "same" }))))).toBe("Nothing changes.\n"));

test("a preview that failed is no plan", () => {
  const failed = { changeSummary: {}, diagnostics: [{ severity: "error", message: "x" }] };
  expect(page(JSON.stringify(failed))).toMatch(/^\*\*The preview failed/);
});

test.each(["", "{}", "[]", "null", "Previewing update (lab)", '{"summary":"x"}', '{"sequence":1}\nno'])(
  "what is no preview is refused: %j",
  (text) => expect(() => readPreview(text)).toThrow(/^this is no preview of Pulumi.*; expected: what 'pulumi preview/),
);
