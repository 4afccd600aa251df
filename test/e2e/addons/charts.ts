import { expect, test } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { configMap, hook, job, yaml } from "./manifests";

const secret = (namespace?: string) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "login", namespace },
  stringData: { password: "hunter2" },
});

/** A Job that succeeds only if the ConfigMap `needed` exists, which has the chart's version. */
function needing(name: string, needed: string, version: string) {
  const result = job(name, `[ "$value" = ${version} ]`);
  Object.assign(result.spec.template.spec.containers[0], { envFrom: [{ configMapRef: { name: needed } }] });
  return result;
}

/** What `helm template` renders: hooks come last, and no object has a namespace. */
const chart = (version: string) =>
  yaml(
    secret(),
    configMap("main", version),
    { ...configMap("elsewhere"), metadata: { name: "elsewhere", namespace: "kube-public" } },
    job("setup", `echo ${version}`),
    hook(needing("prepare", "temporary", version), "pre-install,pre-upgrade", "1"),
    hook(configMap("temporary", version), "pre-install,pre-upgrade", "-1", "hook-succeeded"),
    hook(configMap("once"), "pre-install"),
    hook(needing("installed", "main", version), "post-install"),
    hook(needing("upgraded", "main", version), "post-upgrade"),
    hook(job("uninstall", "true"), "pre-delete"),
  );

/** `list` configures the add-ons, and `failure` runs an update that must fail. */
export function installsCharts(lab: Lab, list: (...addons: object[]) => void, failure: () => Promise<string>): void {
  const demo = (manifest: string, name = "chart") => ({
    name,
    namespace: "demo",
    manifest,
    prune: true,
    timeoutSeconds: 120,
  });
  const uids = async (kind: string) =>
    Object.fromEntries((await lab.get(kind, "-n=demo")).items.map(({ metadata }) => [metadata.name, metadata.uid]));

  test("a missing namespace is named long before the deadline, although the manifest has a Secret", async () => {
    list({ name: "chart", manifest: yaml(secret("demo")), timeoutSeconds: 3_000 });
    const output = await failure();
    expect(output).toMatch(/rejected the add-on chart: namespaces "demo" not found/);
    expect(output).not.toContain("hunter2");
  });

  test("a chart gets its namespace, and only its install hooks run", async () => {
    list(demo(chart("1")), { name: "only-hook", manifest: yaml(hook(job("uninstall", "true"), "pre-delete")) });
    expect(await lab.up()).toContain("skipped: Job upgraded (post-upgrade), Job uninstall (pre-delete)");
    expect(Object.keys(await uids("jobs"))).toEqual(["installed", "prepare", "setup"]);
    expect(Object.keys(await uids("configmaps"))).toEqual(["kube-root-ca.crt", "main", "once"]);
    expect(await lab.kubectl(["get", "job/uninstall", "--ignore-not-found"])).toBe("");
    await lab.get("configmap/elsewhere", "-n=kube-public");
  });

  test("an upgrade under a new name runs the upgrade hooks, recreates a changed Job, and keeps everything else", async () => {
    const before = { jobs: await uids("jobs"), maps: await uids("configmaps") };
    list(demo(chart("2"), "chart-2"));
    await lab.up();
    const jobs = await uids("jobs");
    expect(Object.keys(jobs).filter((name) => jobs[name] !== before.jobs[name])).toEqual([
      "prepare",
      "setup",
      "upgraded",
    ]);
    expect(await uids("configmaps")).toEqual(before.maps);
  });

  test("an object with data is not recreated if an immutable field changes", async () => {
    const before = await uids("secrets");
    list(demo(yaml({ ...secret(), type: "example.com/other" }), "chart-2"));
    expect(await failure()).toMatch(/"login" is invalid.*field is immutable/);
    expect(await uids("secrets")).toEqual(before);
  });

  test("a field is removed although the object has moved to a new or an earlier add-on", async () => {
    const main = (data: object) => yaml({ ...configMap("main"), data });
    const data = async () => (await lab.get("configmap/main", "-n=demo")).data;
    list(demo(main({ a: "1", b: "1" }), "second"));
    await lab.up();
    expect(await data()).toEqual({ a: "1", b: "1" });
    list(demo(main({ a: "1" }), "first"), demo(yaml(configMap("other")), "second"));
    await lab.up();
    expect(await data()).toEqual({ a: "1" });
  });
}
