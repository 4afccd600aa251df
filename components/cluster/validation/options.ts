import { type LeaderElection, PatchType } from "../../kubeadm/options";
import { isDnsName, isHost, isIp } from "../../util/addresses";
import { seconds } from "../../util/duration";
import { type Check, checks, type Problem } from "../../util/problems";
import { isTree, parseYaml } from "../../util/yaml";
import { type ClusterPlan, defaultDnsDomain, type Paths } from "./plan";
import { versionProblems } from "./version";

const patchTargets = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "etcd",
  "kubeletconfiguration",
  "corednsdeployment",
];

/** Validates the Kubernetes version and the general kubeadm options. */
export function optionProblems({ options }: Pick<ClusterPlan, "options">, paths: Paths): Problem[] {
  const { problems, check } = checks(paths.options);
  problems.push(...versionProblems(options, paths));
  electionChecks(options.leaderElection ?? {}, check);
  const { drainTimeout = "10m" } = options.upgrade ?? {};
  check(
    seconds(drainTimeout) >= 1 && seconds(drainTimeout) <= 7200,
    "upgrade.drainTimeout",
    `"${drainTimeout}" is not a duration from 1s to 2h; examples: 90s, 30m`,
  );
  check(
    isDnsName(options.dnsDomain ?? defaultDnsDomain),
    "dnsDomain",
    `"${options.dnsDomain}" is not a DNS domain; example: cluster.local`,
  );
  options.extraSans?.forEach((san, i) => {
    if (san === undefined) return;
    const name = san.replace(/^\*\./, "");
    check(
      isHost(name) && (name === san || !isIp(name)),
      `extraSans[${i}]`,
      `"${san}" is neither a DNS name nor an IP address`,
    );
  });
  check(
    options.imageRepository === undefined || isRepository(options.imageRepository),
    "imageRepository",
    `"${options.imageRepository}" is not a registry host with an optional path; examples: ` +
      "registry.example.com/k8s, 10.0.0.5:5000",
  );
  options.ignorePreflightErrors?.forEach((name, i) => {
    check(
      /^[\w.-]+$/.test(name),
      `ignorePreflightErrors[${i}]`,
      `"${name}" is not a kubeadm preflight check name; examples: NumCPU, FileContent--proc-sys-net-ipv4-ip_forward`,
    );
  });
  options.patches?.forEach(({ target, type, patch }, i) => {
    const list = type === PatchType.Json;
    const expected = list ? "a list of operations" : "a map of fields";
    const documents = patchesIn(patch, list);
    check(
      documents !== undefined,
      `patches[${i}].patch`,
      `is not ${expected} in YAML or JSON; expected: the content of the patch`,
    );
    if (list)
      check(
        (documents ?? []).flat().every(isOperation),
        `patches[${i}].patch`,
        "contains an invalid JSON Patch operation; expected: a path that starts with a slash, and an op that is one " +
          `of ${operations.join(", ")}`,
      );
    check(
      patchTargets.includes(target),
      `patches[${i}].target`,
      `"${target}" cannot be patched; allowed: ${patchTargets.join(", ")}`,
    );
  });
  return problems;
}

/**
 * Whether a string is a registry host with an optional path:
 * https://github.com/distribution/reference/blob/main/reference.go
 */
function isRepository(text: string): boolean {
  const [first, ...rest] = text.split("/");
  const word = /^[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*$/;
  const label = "[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?";
  const registry = new RegExp(`^(\\[[0-9A-Fa-f:]+\\]|${label}(?:\\.${label})*)(:\\d+)?$`);
  return (registry.test(first) || word.test(first)) && rest.every((each) => word.test(each));
}

/**
 * Parses the YAML documents of a kubeadm patch. Each document must be a list if `list` is true, and a map otherwise.
 * Returns undefined if a document is invalid or if there are no documents.
 */
function patchesIn(text: string, list: boolean): unknown[] | undefined {
  const parsed = parseYaml(text);
  const patches = "documents" in parsed ? parsed.documents : [];
  return patches.length > 0 && patches.every(list ? Array.isArray : isTree) ? patches : undefined;
}

/** The JSON Patch operations: https://www.rfc-editor.org/rfc/rfc6902#section-4 */
const operations = ["add", "remove", "replace", "move", "copy", "test"];

function isOperation(value: unknown): boolean {
  const { op, path } = (value ?? {}) as { op?: unknown; path?: unknown };
  return operations.includes(`${op}`) && typeof path === "string" && /^(\/.*)?$/s.test(path);
}

/**
 * The rules of client-go's leader election:
 * https://pkg.go.dev/k8s.io/client-go/tools/leaderelection#LeaderElectionConfig
 */
function electionChecks(election: LeaderElection, check: Check): void {
  const given = { leaseDuration: "15s", renewDeadline: "10s", retryPeriod: "2s", ...election };
  const lengths = Object.fromEntries(Object.entries(given).map(([key, text]) => [key, durationSeconds(text)]));
  for (const [key, text] of Object.entries(given)) {
    const message = `"${text}" is not a positive duration; examples: 15s, 1m30s`;
    check(lengths[key] !== undefined, `leaderElection.${key}`, message);
  }
  const less = (small: keyof LeaderElection, large: keyof LeaderElection, factor: number, why: string) => {
    const [a, b] = [lengths[small], lengths[large]];
    const message = `"${given[small]}" is too long for ${large} "${given[large]}"; ${why}`;
    check(a === undefined || b === undefined || a * factor < b, `leaderElection.${small}`, message);
  };
  less("renewDeadline", "leaseDuration", 1, "renewDeadline must be less than leaseDuration");
  less("retryPeriod", "renewDeadline", 1.2, "1.2 times retryPeriod (for jitter) must be less than renewDeadline");
}

/** Converts a Go duration to seconds. Returns undefined if it is malformed, is zero, or does not fit in an int32. */
export function durationSeconds(text: string): number | undefined {
  const total = seconds(text);
  return total > 0 && total < 2 ** 31 ? total : undefined;
}
