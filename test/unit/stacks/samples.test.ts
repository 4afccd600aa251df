import { beforeAll, expect, test } from "vitest";
import { checkConfig } from "../../../stacks/program/config";
import { newAuthority } from "../../support/authority";
import { labConfig } from "../../support/fixtures";
import { covered, elsewhere, leaves, merged, type Sample, samples } from "../../support/samples";
import { problemAt } from "./problem-line";

let all: Sample[];
beforeAll(async () => {
  all = samples((await newAuthority()).certificate);
});

const check = (cluster: object) => () => checkConfig({ ...labConfig, cluster: merged(labConfig.cluster, cluster) });

test("every option that Kubernetes or etcd reads has a sample", () => {
  const options = leaves();
  const isElsewhere = (option: string) =>
    Object.keys(elsewhere).some((key) => option === key || option.startsWith(`${key}.`));
  const known = new Set(all.flatMap((sample) => covered(sample, options)));
  expect(options.filter((option) => !known.has(option) && !isElsewhere(option))).toEqual([]);
  expect(options.filter((option) => known.has(option) && isElsewhere(option))).toEqual([]);
});

test("validation accepts each sample, and all samples combined", () => {
  for (const sample of all) expect(check(sample), JSON.stringify(sample)).not.toThrow();
  const allowed = all.reduce<Sample>((sum, sample) => merged(sum, sample), {});
  expect(check(allowed)).not.toThrow();
});

test("validation rejects values that Kubernetes would reject", () => {
  const found = (cluster: object) => {
    try {
      check(cluster)();
      return [];
    } catch (error) {
      const [, ...lines] = (error as Error).message.split("\n");
      return lines.map((line) => line.replace(/^ {2}cluster\./, ""));
    }
  };
  for (const imageRepository of ["https://registry.example.com", "registry.example.com/K8s", "a b", "", "a.test/"])
    expect(found({ imageRepository })).toEqual([
      problemAt("imageRepository", `"${imageRepository}"`, "not a registry host"),
    ]);
  expect(found({ serviceCidr: "10.20.0.0/29" })).toEqual([
    problemAt("serviceCidr", '"10.20.0.0/29"', "too small", "/28"),
  ]);
  expect(
    found({ podCidr: "10.10.0.0/29", controllerManager: { extraArgs: { "node-cidr-mask-size-ipv4": "32" } } }),
  ).toEqual([problemAt("podCidr", '"10.10.0.0/29"', "too small", "/28")]);
  expect(found({ kubelet: { kind: "Pod" }, kubeProxy: { apiVersion: "v1" } })).toEqual([
    problemAt("kubelet.kind", "set automatically"),
    problemAt("kubeProxy.apiVersion", "set automatically"),
  ]);
  expect(found({ security: { podSecurity: { exemptNamespaces: ["kube-system", "a", "a", "A_b"] } } })).toEqual([
    problemAt("security.podSecurity.exemptNamespaces[0]", '"kube-system"', "always exempt"),
    problemAt("security.podSecurity.exemptNamespaces[2]", '"a"', "twice"),
    problemAt("security.podSecurity.exemptNamespaces[3]", '"A_b"', "not a valid namespace"),
  ]);
  const oidc = { clientId: "", issuerUrl: "https://kubernetes.default.svc.cluster.local", usernameClaim: "" };
  expect(found({ security: { oidc: { ...oidc, requiredClaims: { "": "x" } } } })).toEqual([
    problemAt("security.oidc.clientId", "is empty"),
    problemAt("security.oidc.issuerUrl", `"${oidc.issuerUrl}"`, "service account issuer"),
    problemAt("security.oidc.requiredClaims", "empty claim name"),
    problemAt("security.oidc.usernameClaim", "is empty"),
  ]);
  for (const [issuerUrl, shown] of [
    ["https://me:pw@login.example.com", "https://…@login.example.com"],
    ["https://login.example.com/a b", "https://login.example.com/a b"],
  ])
    expect(found({ security: { oidc: { clientId: "a", issuerUrl } } })).toEqual([
      problemAt("security.oidc.issuerUrl", `"${shown}"`, "not a valid issuer"),
    ]);
});

test("rejects an invalid audit policy and lists each error in it", () => {
  const errorsIn = (rules: string) => {
    const policy = `apiVersion: audit.k8s.io/v1\nkind: Policy\n${rules}`;
    try {
      check({ security: { audit: { policy } } })();
      return [];
    } catch (error) {
      return (error as Error).message
        .replace(/^[\s\S]*cluster\.security\.audit\.policy: is not a valid audit policy: /, "")
        .split("; ");
    }
  };
  expect(errorsIn("rules: [{ level: metadata }, {}]")).toEqual([
    expect.stringMatching(/^rules\[0\]\.level is "metadata".* None, Metadata, Request, RequestResponse$/),
    expect.stringMatching(/^rules\[1\]\.level is missing.* None, Metadata, Request, RequestResponse$/),
  ]);
  expect(errorsIn("omitStages: [Never]\nrules: [{ level: None, omitStages: [Panic, Now] }]")).toEqual([
    expect.stringMatching(/^"Never" in omitStages .* RequestReceived, ResponseStarted, ResponseComplete, Panic$/),
    expect.stringMatching(/^"Now" in rules\[0\]\.omitStages .*not an audit stage/),
  ]);
  const urlRule = 'rules: [{ level: None, nonResourceURLs: [healthz, "/a*/b"], resources: [{ group: "" }] }]';
  expect(errorsIn(urlRule)).toEqual([
    expect.stringMatching(/^"healthz" in rules\[0\]\.nonResourceURLs .*slash/),
    expect.stringMatching(/^"\/a\*\/b" in rules\[0\]\.nonResourceURLs .*no \* except/),
    expect.stringMatching(/^rules\[0\] combines nonResourceURLs with resources/),
  ]);
  expect(errorsIn("rules: [{ level: None, resources: [{ group: '', resourceNames: [a] }] }]")).toEqual([
    expect.stringMatching(/^rules\[0\]\.resources has resourceNames without resources/),
  ]);
});
