import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { withAddonPaths } from "../../../../stacks/program/addon-files";
import { staticConfig } from "../../../support/fixtures";
import { root } from "../../../support/place";
import { only, problems } from "../../../support/problems";
import { recordGraph } from "../../../support/pulumi/graph";

const manifest = "apiVersion: v1\nkind: Secret\nmetadata: { name: a }\nstringData: { password: hunter2 }\n";
const directory = mkdtempSync(join(tmpdir(), "addons-"));
const file = join(directory, "cilium.yaml");
writeFileSync(file, `\uFEFF${manifest.replaceAll("\n", "\r\n")}`, "utf16le");
const configWith = (cluster) => ({ ...staticConfig, cluster: { ...staticConfig.cluster, ...cluster } });

async function graphOf(addons) {
  const all = await recordGraph({ config: configWith({ addons }) });
  return { all, step: (name) => all.find((each) => each.name === `test-${name}` && each.type.startsWith("command:")) };
}

test("the CNI replaces flannel and comes before the rollout, and later add-ons come after the node labels", async () => {
  const { all, step } = await graphOf(["a", "cni", "b"].map((name) => ({ name, manifest, cni: name === "cni" })));
  const order = [
    ["cp-3-join", "addons-a-apply", "addons-cni-apply", "addons-nodes", "rollout-cp-1"],
    ["roster-settle", "addons-b-apply", "addons-prune", "network-check-verify"],
  ];
  for (const names of order)
    for (const [i, name] of names.slice(1).entries()) expect(step(name).dependencies).toContain(`test-${names[i]}`);
  expect(step("network-flannel")).toBeUndefined();
  expect(all.filter(({ name, inputs }) => name.includes("addons") && inputs.delete)).toEqual([]);
  expect(JSON.stringify(all.map(({ inputs }) => inputs))).not.toContain("hunter2");
});

test("only the content and the namespace of a manifest decide whether it is applied again", async () => {
  const triggers = async (addon) => (await graphOf([{ name: "a", ...addon }])).step("addons-a-apply").inputs.triggers;
  const inline = await triggers({ manifest });
  expect(await triggers({ file, timeoutSeconds: 60 })).toEqual(inline);
  expect(await triggers({ manifest: manifest.replace("2", "3") })).not.toEqual(inline);
  expect(await triggers({ manifest, namespace: "demo" })).not.toEqual(inline);
});

const a = { name: "a", manifest };

test.each([
  [{ addons: [{ name: "a" }] }, /addons\[0\]: .*exactly one/],
  [{ addons: [{ ...a, file }] }, /addons\[0\]: has manifest and file/],
  [{ addons: [a, a] }, /addons\[1\].name: "a" is already used/],
  [{ addons: [{ ...a, name: "My App" }] }, /addons\[0\].name: "My App" is not a DNS label/],
  [{ addons: [{ ...a, namespace: "My App" }] }, /addons\[0\].namespace: "My App" is not a DNS label/],
  [{ addons: [{ ...a, manifest: "cilium.yaml" }] }, /addons\[0\].manifest: .*expected: Kubernetes objects/],
  [{ addons: [{ ...a, manifest: `${manifest}---\nkind: [` }] }, /addons\[0\].manifest: .*line 6.*not valid YAML/],
  [{ addons: [{ name: "a", file: `${file}.old` }] }, /addons\[0\].file: .*\.old does not exist/],
  [{ addons: [{ name: "a", url: "https://example.com/a.yaml" }] }, /addons\[0\].sha256: missing/],
  [{ addons: [{ ...a, cni: true }], cni: "flannel" }, /cluster.cni: "flannel" conflicts/],
  [{ addons: ["a", "b"].map((name) => ({ name, manifest, cni: true })) }, /addons\[1\].cni: .*addons\[0\]/],
  [{ kubeProxy: { enabled: false } }, /kubeProxy.enabled: false .*flannel needs kube-proxy/],
])("refuses case %#", (cluster, message) => {
  expect(only(configWith(cluster))).toMatch(message);
});

test.each(["cilium", "calico"])("the %s example is a valid configuration", (name) => {
  const cluster = parse(readFileSync(join(root, `examples/cni/${name}.yaml`), "utf8"));
  expect(problems(withAddonPaths(configWith(cluster), directory))).toEqual([]);
});

test("the Cilium example honors the traffic distribution of the DNS Service, as kube-proxy would", () => {
  const values = parse(readFileSync(join(root, "examples/cni/cilium-values.yaml"), "utf8"));
  expect(values).toMatchObject({ kubeProxyReplacement: true, loadBalancer: { serviceTopology: true } });
});
