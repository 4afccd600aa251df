import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { readPreview } from "../../../../cli/lib/preview/preview";
import { toPreview } from "../../../../cli/lib/preview/state";
import { StackState } from "../../../../cli/lib/stack-state";
import { drawing } from "../../../../cli/picture/drawing";
import { type Drawn, type DrawnCluster, findClusters } from "../../../../cli/picture/drawn";
import { root } from "../../../support/place";
import { digestOf, previewOf } from "../../../support/pulumi/previews";
import { type PlannedCreation, recordCreation } from "../../../support/pulumi/urns";

const clusterOf = (preview: string) => findClusters(readPreview(preview))[0];
const marksOf = (machines: Drawn[]) => machines.map(({ name, mark }) => `${name} ${mark ?? "stays"}`);

describe("the picture of a stack", () => {
  let creation: PlannedCreation[];
  beforeAll(async () => {
    creation = await recordCreation("Pulumi.lab-external-etcd.yaml");
  });

  // `npm run reference` regenerates these pictures.
  test.each(["lab", "lab-external-etcd", "aws-external-etcd.example"])(
    "is up to date in docs/pictures/ for %s",
    async (file) => {
      const steps = file === "lab-external-etcd" ? creation : await recordCreation(`Pulumi.${file}.yaml`);
      const path = join(root, `docs/pictures/${file.replace(".example", "")}.svg`);
      await expect(drawing(clusterOf(previewOf(steps, {})))).toMatchFileSnapshot(path);
    },
  );

  test("is up to date in docs/pictures/ for the removal of two control-plane nodes", async () => {
    const five = await recordCreation("Pulumi.lab.yaml", (config) => {
      const { machines, cluster } = structuredClone(config) as { machines: Record<string, object[]>; cluster: object };
      for (const i of [4, 5]) machines.controlPlanes.push({ name: `cp-${i}`, address: `10.89.40.1${i}` });
      machines.loadBalancers.push({ name: "lb-2", address: "10.89.40.9" });
      return { machines, cluster: { ...cluster, loadBalancer: { virtualAddress: "10.89.40.8" } } };
    });
    const names = five.map(({ urn }) => urn.split("::")[3]);
    const leave = names.filter((name) => /-cp-[24](-|$)/.test(name)).map((name) => [name, "delete"]);
    const reload = ["lab-lb-1-configure", "lab-lb-2-configure"].map((name) => [name, "replace"]);
    const changed = clusterOf(previewOf(five, Object.fromEntries([...leave, ...reload])));
    await expect(drawing(changed)).toMatchFileSnapshot(join(root, "docs/pictures/change.svg"));
  });

  test("is the same from a state, in any resource order, as from a preview without changes", () => {
    const resources = creation.map(({ urn, newState }) => ({ urn, ...newState, parent: newState.parent || undefined }));
    const state = toPreview(new StackState({ version: 3, deployment: { resources: resources.reverse() } }));
    expect(findClusters(state)).toEqual([clusterOf(previewOf(creation, {}))]);
    expect(findClusters(toPreview(new StackState({ version: 3, deployment: {} })))).toEqual([]);
  });

  test("marks each machine with its change in the preview", () => {
    const steps = {
      "cp-1-join": "replace",
      "rollout-cp-2": "replace",
      "lb-2-configure": "replace",
      "etcd-3-join": "delete",
      "worker-1-join": "create",
    };
    const changes = Object.fromEntries(Object.entries(steps).map(([name, op]) => [`lab-external-etcd-${name}`, op]));
    const { front, controlPlanes, etcd, voters, pools } = clusterOf(previewOf(creation, changes));
    expect(marksOf(front.members)).toEqual(["lb-1 stays", "lb-2 changed"]);
    expect(marksOf(controlPlanes)).toEqual(["cp-1 replaced", "cp-2 changed", "cp-3 stays"]);
    expect(marksOf(etcd)).toEqual(["etcd-1 stays", "etcd-2 stays", "etcd-3 gone"]);
    expect(voters).toEqual([3, 2]);
    expect(pools.map(({ name, machines }) => [name, ...marksOf(machines)])).toEqual([["general", "worker-1 new"]]);
    expect(marksOf(clusterOf(digestOf(creation)).front.members)).toEqual(["lb-1 new", "lb-2 new"]);
  });
});

/** A cluster with the given numbers of machines. */
function cluster({ planes = 3, etcd = 0, balancers = 1, workers = [] as number[], suffix = "" }): DrawnCluster {
  const named = (word: string, count: number): Drawn[] =>
    Array.from({ length: count }, (_, i) => ({
      name: `${word}-${i + 1}${suffix}`,
      zone: `eu-central-1${"abc"[i % 3]}`,
    }));
  return {
    name: "prod",
    version: "1.36.3",
    front: { what: "HAProxy", address: "api.prod.example.com", members: named("lb", balancers) },
    controlPlanes: named("cp", planes),
    etcd: named("etcd", etcd),
    voters: [planes, planes],
    pools: workers.map((count, i) => ({ name: `pool-of-many-machines-${i}`, machines: named("worker", count) })),
  };
}

const numbers = (tag: string) =>
  Object.fromEntries([...tag.matchAll(/(\w+)="(-?[\d.]+)"/g)].map(([, key, value]) => [key, Number(value)]));
const boxesIn = (svg: string) => (svg.match(/<rect class="(?!ground).*/g) ?? []).map(numbers);

describe("a drawing", () => {
  test.each([
    {},
    { planes: 5, etcd: 5, balancers: 2, workers: [3, 40] },
    { planes: 7, workers: [500, 1, 1, 1, 1, 1, 1], suffix: ".a-long-domain.example.com" },
    { planes: 3, etcd: 7, balancers: 2, workers: [2] },
  ])("fits all boxes without overlap for %j", (many) => {
    const svg = drawing(cluster(many));
    const [{ width, height }] = [numbers(/<svg .*/.exec(svg)?.[0] ?? "")];
    const boxes = boxesIn(svg);
    // A documentation page scales a wider picture down so much that its text is unreadable.
    expect(width).toBeLessThan(1150);
    for (const [i, box] of boxes.entries()) {
      expect(box.x + box.width).toBeLessThan(width);
      expect(box.y + box.height).toBeLessThan(height);
      const over = boxes.slice(i + 1).filter((other) => other.y === box.y && other.x < box.x + box.width);
      expect(over).toEqual([]);
    }
  });

  test("shows a common domain only in the title, and summarizes the pools that do not fit", () => {
    const svg = drawing(cluster({ workers: [1, 1, 1, 1, 20, 30], suffix: ".prod.example.com" }));
    expect(svg).toContain("<title>prod · Kubernetes 1.36.3 · prod.example.com</title>");
    expect(svg).toContain(">cp-1</text>");
    expect(svg).toContain(">2 more pools</text>");
    expect(svg).toContain(">50 workers</text>");
  });

  test("shows each mark as a symbol and a word, not only as a color", () => {
    const { controlPlanes, ...others } = cluster({ planes: 4 });
    const marked = controlPlanes.map((machine, i) => ({
      ...machine,
      mark: (["new", "gone", "replaced", "changed"] as const)[i],
    }));
    const svg = drawing({ ...others, controlPlanes: marked, voters: [3, 5] });
    for (const text of ["+ new", "− removed", "± replaced", "~ updated", "3 → 5 voters", "1 → 2 may fail"])
      expect(svg).toContain(`>${text}</text>`);
  });

  test("escapes XML characters in names", () => {
    const svg = drawing({ ...cluster({}), name: '<script>&"' });
    expect(svg).toContain('<title>&lt;script&gt;&amp;" · Kubernetes 1.36.3</title>');
  });
});
