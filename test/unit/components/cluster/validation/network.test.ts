import { expect, test } from "vitest";
import { siteHostProblems } from "../../../../../components/cluster/validation/site-hosts";
import { labConfig } from "../../../../support/fixtures";
import { configOf } from "../../../../support/model";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

const pods = (podCidr: string, extraArgs: Record<string, string>) => ({
  ...(podCidr.startsWith("fd") ? configOf("lab-ipv6", "10.89.60") : labConfig),
  cluster: {
    ...labConfig.cluster,
    ...(podCidr.startsWith("fd") ? { loadBalancer: { virtualAddress: "fd00:10:89:60::10" } } : {}),
    podCidr,
    serviceCidr: podCidr.startsWith("fd") ? "fd00:20::/112" : "172.20.0.0/16",
    controllerManager: { extraArgs },
  },
});

test.each([
  ["10.244.0.0/24", { "node-cidr-mask-size": "26" }],
  ["10.244.0.0/24", { "node-cidr-mask-size-ipv4": "26" }],
  ["10.244.0.0/26", { "node-cidr-mask-size-ipv4": "28" }],
  ["10.244.0.0/26", { "allocate-node-cidrs": "false" }],
  ["fd00:10::/48", {}],
  ["fd00:10::/64", { "node-cidr-mask-size-ipv6": "72" }],
])("accepts podCidr %s with the controller manager flags %j", (podCidr, extraArgs) =>
  expect(problems(pods(podCidr, extraArgs))).toEqual([]),
);

test.each([
  ["10.244.0.0/23", {}, ["only 2 nodes", "/24", "3"]],
  ["10.240.0.0/20", { "node-cidr-mask-size": "20" }, ["only 1 node", "/20", "3", "increase node-cidr-mask-size"]],
  ["10.244.0.0/26", { "node-cidr-mask-size": "28" }, ["smaller than", "/24", "set node-cidr-mask-size-ipv4"]],
  ["fd00::/32", {}, ["too large", "/64", "/48", "node-cidr-mask-size-ipv6"]],
])("rejects podCidr %s with the controller manager flags %j", (podCidr, extraArgs, keywords) =>
  expect(problems(pods(podCidr, extraArgs)).join("\n")).toMatch(
    problem("cluster.podCidr", `"${podCidr}"`, ...keywords),
  ),
);

test("rejects node CIDR mask flags that are malformed, conflicting or for an unused IP family", () => {
  const flag = "node-cidr-mask-size";
  const at = `cluster.controllerManager.extraArgs.${flag}`;
  expect(only(pods("10.244.0.0/16", { [flag]: "/26" }))).toMatch(problem(at, '"/26"', "prefix length", "1 to 32"));
  expect(only(pods("10.244.0.0/16", { [flag]: "26", [`${flag}-ipv4`]: "26" }))).toMatch(
    problem(at, "not allowed", "IPv4 podCidr", `${flag}-ipv4`, "remove"),
  );
  expect(only(pods("10.244.0.0/16", { [`${flag}-ipv6`]: "80" }))).toMatch(
    problem(`${at}-ipv6`, "not allowed", "IPv4 podCidr", "remove"),
  );
});

test.each([
  ["10.244.0.0/16", { cni: "none", flannelMtu: 1400 }, "only to the built-in flannel"],
  ["fd00:10::/56", { flannelMtu: 1280 }, "at least 1330"],
])("refuses flannelMtu with %s and %j", (podCidr, options, message) => {
  const config = pods(podCidr, {});
  expect(JSON.stringify(problems({ ...config, cluster: { ...config.cluster, ...options } }))).toContain(message);
});

test.each([
  { cni: "none" },
  { addons: [{ name: "cni", cni: true, manifest: "apiVersion: v1\nkind: Namespace\nmetadata: {name: a}" }] },
])("refuses networkPolicy with %j", (options) => {
  const config = pods("10.244.0.0/16", {});
  expect(only({ ...config, cluster: { ...config.cluster, ...options, networkPolicy: true } })).toMatch(
    problem("cluster.networkPolicy", "true", "built-in flannel", "remove"),
  );
});

test.each([
  [{ install: { registryMirrors: { "ghcr.io": "https://10.100.0.5" } } }, 1],
  [{ install: { registries: [{ host: "10.244.0.5:5000" }] } }, 1],
  [{ etcdEndpoints: ["https://[fd00::5]:2379"], serviceCidr: "fd00::/112" }, 1],
  [{ backup: { copyTo: { url: "sftp://me@10.100.0.5/backups" } } }, 1],
  [{ install: { source: "/10.100.0.5", proxy: { http: "http://10.0.0.5", noProxy: ["10.96.0.1"] } } }, 0],
])("%j has %i addresses inside the CIDRs", (options, count) =>
  expect(siteHostProblems(options, { options: "", machines: "" })).toHaveLength(count),
);
