import * as pulumi from "@pulumi/pulumi";
import { expect, onTestFinished, test, vi } from "vitest";
import { hostKey, sshKey } from "../../../support/fixtures";
import { recordProgram } from "../../../support/pulumi/graph";

test("a pool's settings from a secret configuration key are secrets in a library's state", async () => {
  // The stack program, which other test files run in this process, turns the library's own marking off.
  vi.resetModules();
  onTestFinished(() => void vi.resetModules());
  const { KubeadmCluster } = await import("../../../../components");
  const settings = { kubelet: { resolvConf: "/etc/hidden.conf" }, extraPackages: ["hidden-agent"] };
  const machine = (host: number) => ({
    name: `node-${host}`,
    address: `192.0.2.${host}`,
    ssh: { hostKey, privateKey: sshKey },
  });
  onTestFinished(() => pulumi.runtime.setAllConfig({}, []));
  const program = () => {
    pulumi.runtime.setAllConfig({ "own:pool": JSON.stringify(settings) }, ["own:pool"]);
    new KubeadmCluster("prod", {
      kubernetesVersion: "1.37.2",
      controlPlanes: [11, 12, 13].map(machine),
      workerPools: [{ name: "general", ...settings, machines: [machine(21)] }],
      loadBalancer: { nodeLocal: true },
    });
  };
  const graph = await recordProgram(program, { config: {} });
  expect(graph.filter(({ inputs }) => JSON.stringify(inputs).includes("hidden")).map(({ name }) => name)).toEqual([]);
});
