import { expect, test } from "vitest";
import { sharedConfiguration } from "../../../../components/kubeadm/cluster-configuration";
import { securityFiles } from "../../../../components/kubeadm/security";

const render = (options) => sharedConfiguration("10.0.0.10:6443", { kubernetesVersion: "1.37.2", ...options }, {});
const enable = "enable-admission-plugins";
const names = "requestheader-allowed-names";

test.each([
  ["apiServer", { [enable]: "AlwaysPullImages" }, enable, "AlwaysPullImages,NodeRestriction"],
  ["apiServer", { [enable]: "NodeRestriction,AlwaysPullImages" }, enable, "NodeRestriction,AlwaysPullImages"],
  ["apiServer", { "disable-admission-plugins": "NodeRestriction" }, enable, ""],
  ["apiServer", { [names]: "proxy" }, names, "proxy,front-proxy-client"],
  ["apiServer", { [names]: "" }, names, ""],
  ["controllerManager", { controllers: "*,-ttl" }, "controllers", "*,-ttl,bootstrapsigner,tokencleaner"],
  [
    "controllerManager",
    { controllers: "*,-token-cleaner-controller" },
    "controllers",
    "*,-token-cleaner-controller,bootstrapsigner",
  ],
])("%s with %j gets --%s=%s", (component, extraArgs, name, value) => {
  expect(render({ [component]: { extraArgs } })[0][component].extraArgs).toContainEqual({ name, value });
});

test("one eviction threshold keeps the others, unless the user turns that off", () => {
  const merges = (kubelet) => render({ kubelet })[1].mergeDefaultEvictionSettings;
  const evictionHard = { "memory.available": "500Mi" };
  expect([{}, { evictionHard }, { evictionHard, mergeDefaultEvictionSettings: false }].map(merges)).toEqual([
    undefined,
    true,
    false,
  ]);
});

test("a component's feature gates add to the cluster's", () => {
  const own = { featureGates: { B: false } };
  const [, ...components] = render({ featureGates: { A: true, B: true }, kubelet: own, kubeProxy: own });
  expect(components.map(({ featureGates }) => featureGates)).toEqual(Array(2).fill({ A: true, B: false }));
});

test("without hardening, only the security options that are set apply", () => {
  const security = { hardening: false, audit: {}, oidc: { issuerUrl: "https://id.example", clientId: "a" } };
  const files = securityFiles(security, {});
  expect(Object.keys(files).map((name) => name.split(/[-.]/)[0])).toEqual(["authentication", "audit", "encryption"]);
  expect(Object.values(files)[0]).not.toContain("/readyz");
});
