import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { labInstall, labOptions } from "../../lab/machines/facts";
import { Lab } from "../support/cluster/lab";
import { controlPlanePrograms } from "../support/cluster/programs";
import { componentCases } from "../support/component-configs";
import { provideMachines } from "./static-up/machines";

// Starts the real kubelet and kube-proxy, on one machine without a cluster, with the settings that we validate.

const lab = new Lab("component-configs", "lab-three");
const scratch = mkdtempSync(join(tmpdir(), "component-configs-"));

beforeAll(async () => {
  await lab.begin();
  lab.configure({ machines: { controlPlanes: lab.configured.controlPlanes.slice(0, 1) } });
  await provideMachines(lab, []);
  const programs = await controlPlanePrograms(lab.facts.bundle.path, scratch);
  await lab.engine("cp", join(programs, "kube-proxy"), `${lab.container("cp-1")}:/usr/local/bin/`);
  await lab.on(
    "cp-1",
    `ln -s ${labInstall(lab.facts).source}/bin/* /usr/local/bin/
     containerd config default | sed 's/SystemdCgroup = false/SystemdCgroup = true/' >/tmp/containerd.toml
     systemd-run --service-type=notify containerd --config /tmp/containerd.toml`,
  );
});
afterAll(async () => {
  rmSync(scratch, { recursive: true });
  await lab.end();
});

const components = {
  kubelet: () => ({
    command: 'kubelet --root-dir "$(mktemp -d -p /var/lib/kubelet)"',
    accepted: "Started kubelet",
    base: {
      apiVersion: "kubelet.config.k8s.io/v1beta1",
      kind: "KubeletConfiguration",
      authentication: { webhook: { enabled: false } },
      authorization: { mode: "AlwaysAllow" },
      ...labOptions(lab.facts).kubelet,
    },
  }),
  kubeProxy: () => ({
    command: "kube-proxy",
    // kube-proxy looks for the API server only after it has validated its configuration.
    accepted: "unable to load in-cluster configuration",
    base: { apiVersion: "kubeproxy.config.k8s.io/v1alpha1", kind: "KubeProxyConfiguration", mode: "nftables" },
  }),
};

test.each(componentCases)("%s %j is rejected exactly if we report it", async (component, fields, path) => {
  const { command, accepted, base } = components[component]();
  const log = await lab.on(
    "cp-1",
    `cat >/tmp/config
     exec 3< <(exec ${command} --config /tmp/config 2>&1)
     sed -u '/${accepted}/q' <&3
     kill -KILL $! 2>/dev/null || true`,
    { input: JSON.stringify({ ...base, ...fields }) },
  );
  expect(log.includes(accepted), log.slice(-1500)).toBe(path === undefined);
});
