import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { kubeRouterManifest } from "../../../../components/network/kube-router";
import { root } from "../../../support/place";

const ipv4 = { podCidr: "10.244.0.0/16", serviceCidr: "10.96.0.0/12" };
const render = (values) => kubeRouterManifest({ image: "kube-router:v2", endpoint: "10.0.0.10:6443", ...values });
const container = (values) => parseAllDocuments(render(values)).at(-1).toJS().spec.template.spec.containers[0];

test("the manifest is unchanged, because a change restarts kube-router in every cluster", () => {
  expect(render(ipv4)).toMatchSnapshot();
});

test.each([
  ["fd00:1::/56", "fd00:2::/112", false],
  ["fd00:1::/56,10.244.0.0/16", "fd00:2::/112,10.96.0.0/12", true],
])("the IP families follow the pod CIDR %s", (podCidr, serviceCidr, hasIpv4) => {
  expect(container({ podCidr, serviceCidr }).args).toEqual(
    expect.arrayContaining([
      `--enable-ipv4=${hasIpv4}`,
      "--enable-ipv6=true",
      `--service-cluster-ip-range=${serviceCidr}`,
    ]),
  );
});

test("the liveness probe tolerates slow answers, and no answer for a minute, from a pod that gets little CPU", () => {
  const { timeoutSeconds = 1, periodSeconds = 10, failureThreshold = 3 } = container(ipv4).livenessProbe;
  expect(timeoutSeconds).toBeGreaterThanOrEqual(10);
  expect(periodSeconds * (failureThreshold - 1)).toBeGreaterThan(60);
});

test("the Cilium example restarts its pods when a value changes", () => {
  expect(parse(readFileSync(join(root, "examples/cni/cilium-values.yaml"), "utf8"))).toMatchObject({
    rollOutCiliumPods: true,
    operator: { rollOutPods: true },
    envoy: { rollOutPods: true },
  });
});
