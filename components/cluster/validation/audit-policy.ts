import { parseYaml } from "../../util/yaml";

const levels = ["None", "Metadata", "Request", "RequestResponse"];
const stages = ["RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"];

/** Unvalidated user input, so each field can have any type. */
type Rule = { [field: string]: unknown };

/**
 * Validates an audit policy, because kube-apiserver does not start with an invalid policy:
 * https://kubernetes.io/docs/reference/config-api/apiserver-audit.v1/
 */
export function policyProblem(text: string): string | undefined {
  const policy = read(text);
  if (policy?.apiVersion !== "audit.k8s.io/v1" || policy.kind !== "Policy" || list(policy.rules).length === 0)
    return (
      "is not a valid audit policy; expected: YAML with apiVersion audit.k8s.io/v1, kind Policy and at least one " +
      "rule"
    );
  const problems = [
    ...stageProblems("omitStages", policy.omitStages),
    ...list(policy.rules).flatMap((rule, i) => ruleProblems(`rules[${i}]`, (rule ?? {}) as Rule)),
  ];
  return problems.length > 0 ? `is not a valid audit policy: ${problems.join("; ")}` : undefined;
}

function read(text: string): Rule | undefined {
  const parsed = parseYaml(text, { single: true });
  return "documents" in parsed ? (parsed.documents[0] as Rule | undefined) : undefined;
}

function list(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

function ruleProblems(path: string, rule: Rule): string[] {
  const { level, nonResourceURLs, resources, namespaces, omitStages } = rule;
  const urls = list(nonResourceURLs).map(String);
  const named = list(resources) as { resources?: unknown; resourceNames?: unknown }[];
  const found = level === undefined ? "missing" : `"${level}"`;
  return [
    ...(levels.includes(String(level)) ? [] : [`${path}.level is ${found}, allowed: ${levels.join(", ")}`]),
    ...stageProblems(`${path}.omitStages`, omitStages),
    ...urls
      .filter((url) => url !== "*" && !/^\/[^*]*\*?$/.test(url))
      .map(
        (url) =>
          `"${url}" in ${path}.nonResourceURLs must be "*", or a path that starts with a slash and has no * except ` +
          "at the end",
      ),
    ...(urls.length > 0 && list(resources).length + list(namespaces).length > 0
      ? [`${path} combines nonResourceURLs with resources or namespaces, which must be in separate rules`]
      : []),
    ...(named.some((each) => list(each?.resourceNames).length > 0 && list(each?.resources).length === 0)
      ? [`${path}.resources has resourceNames without resources, expected: the resource types of those names`]
      : []),
  ];
}

function stageProblems(path: string, value: unknown): string[] {
  return list(value)
    .filter((stage) => !stages.includes(String(stage)))
    .map((stage) => `"${stage}" in ${path} is not an audit stage, allowed: ${stages.join(", ")}`);
}
