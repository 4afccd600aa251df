import { resolve } from "node:path";
import { manifestProblem } from "../../addons/manifest";
import type { Addon } from "../../addons/options";
import type { PlainValues } from "../../machine-spec/plain-values";
import { Cni, cniOf } from "../../network/network";
import { isDnsLabel, isHttpAddress } from "../../util/addresses";
import { readText } from "../../util/files";
import { type Check, checks, type Problem } from "../../util/problems";
import { isSha256 } from "./install";
import type { ClusterPlan, Paths } from "./plan";

export function addonProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  const { problems, check } = checks(paths.options);
  const { addons = [] } = options;
  const cni = addons.findIndex((addon) => addon.cni);
  check(
    cni < 0 || options.cni !== Cni.Flannel,
    "cni",
    `"flannel" conflicts with addons[${cni}], which is also a CNI; remove this key`,
  );
  check(
    options.kubeProxy?.enabled !== false || cniOf(options) !== Cni.Flannel,
    "kubeProxy.enabled",
    "false would break Services and cluster DNS, because flannel needs kube-proxy; add a CNI that replaces kube-proxy " +
      "to addons, or set cni: none",
  );
  addons.forEach((addon, i) => {
    const own: Check = (ok, key, message) => check(ok, `addons[${i}]${key}`, message);
    const { name, namespace, checkImage } = addon;
    const first = addons.findIndex((other) => other.name === name);
    for (const [key, value] of Object.entries({ name, namespace }))
      own(
        value === undefined || isDnsLabel(value),
        `.${key}`,
        `"${value}" is not a DNS label; allowed: up to 63 lowercase letters, digits and hyphens (not first or last)`,
      );
    own(first === i, ".name", `"${name}" is already used by addons[${first}]; choose a unique name`);
    own(
      !addon.cni || cni === i,
      ".cni",
      `true is also set in addons[${cni}]; set it only on the last add-on that the network needs`,
    );
    if (checkImage !== undefined) {
      own(addon.cni === true, ".checkImage", `"${checkImage}" applies only with cni: true; remove it`);
      own(
        /^\w[\w.:/@-]*\w$/.test(checkImage),
        ".checkImage",
        `"${checkImage}" is not an image name; example: busybox:1.37`,
      );
    }
    sourceChecks(addon, own);
  });
  return problems;
}

function sourceChecks(addon: PlainValues<Addon>, check: Check): void {
  const { manifest, file, url, sha256 } = addon;
  // A manifest that is an Output is present but undefined.
  const sources = ["manifest", "file", "url"].filter((key) => key in addon);
  check(
    sources.length === 1,
    "",
    `has ${sources.join(" and ") || "no manifests"}; set exactly one of manifest, file and url`,
  );
  if (manifest !== undefined) {
    const problem = manifestProblem(manifest);
    check(problem === undefined, ".manifest", `the manifest${problem}`);
  }
  if (file !== undefined) {
    const read = readText(file);
    const problem = "problem" in read ? ` ${read.problem}` : manifestProblem(read.text);
    check(problem === undefined, ".file", `${resolve(file)}${problem}`);
  }
  if (url === undefined) check(sha256 === undefined, ".sha256", "applies only with url; remove it");
  else {
    check(isHttpAddress(url), ".url", `"${url}" is not an http(s) URL; for a local path, use file`);
    check(
      isSha256(sha256 ?? ""),
      ".sha256",
      `${sha256 === undefined ? "missing" : `"${sha256}" is not a SHA-256 checksum`}; ` +
        "expected: the 64 hex digits that 'curl -fsSL URL | sha256sum' prints",
    );
  }
}
