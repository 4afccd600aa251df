import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { flannelManifest } from "../../../../components/network/flannel/flannel";
import { policyKey } from "../../../../components/network/manifest-parts";
import { Sandbox } from "../../../support/shell/sandbox";

/** kube-router creates its chains before it applies any policy. */
const chains = ":KUBE-ROUTER-FORWARD - [0:0]\n-A FORWARD -j KUBE-ROUTER-FORWARD";
const synchronized = `${chains}
-A KUBE-ROUTER-FORWARD -m comment --comment "a comment" -m mark --mark 0x20000/0x20000 -j ACCEPT`;

/** Runs the start of flannel's command on a node that has just booted, and returns whether it waits. */
function flannelWaits(podCidr: string, node: { healthy: boolean; ipv4?: string; ipv6?: string }): boolean {
  const sandbox = new Sandbox({
    wget: `exit ${node.healthy ? 0 : 1}`,
    "iptables-save": `echo '${node.ipv4 ?? ""}'`,
    "ip6tables-save": `echo '${node.ipv6 ?? ""}'`,
    // Removing the key ends the wait.
    sleep: `echo slept; rm $there/${policyKey}`,
  });
  sandbox.write(policyKey, "kube-router");

  const manifest = flannelManifest({ podCidr, image: "flannel:v1", endpoint: "10.0.0.10:6443", networkPolicy: true });
  const [shell, flags, script] = parseAllDocuments(manifest).at(-1).toJS().spec.template.spec.containers[0].command;
  const wait = script.split("{ until")[0].replace(/\/(run\/|etc\/kube-)flannel/g, sandbox.there);
  // The sandbox starts bash, but the script must work in the container's shell.
  const { status, stdout, stderr } = sandbox.run(["-c", 'exec "$@"', "-", shell, flags, wait], { timeout: 20_000 });
  expect(status, stderr).toBe(0);
  return stdout.includes("slept");
}

test.each([
  ["has not started", { healthy: false }],
  ["is still listing pods and policies", { healthy: true }],
  ["has only created its chains", { healthy: true, ipv4: chains }],
  ["is down, and old rules were restored at boot", { healthy: false, ipv4: synchronized }],
])("flannel waits if kube-router %s", (_, node) => {
  expect(flannelWaits("10.244.0.0/16", node)).toBe(true);
});

test.each([
  ["10.244.0.0/16", { ipv4: synchronized }],
  ["fd00:1::/56", { ipv6: synchronized }],
  ["fd00:1::/56,10.244.0.0/16", { ipv4: synchronized, ipv6: synchronized }],
])("flannel starts after kube-router has applied the policies for %s", (podCidr, rules) => {
  expect(flannelWaits(podCidr, { healthy: true, ...rules })).toBe(false);
});

test.each(["ipv4", "ipv6"])("in a dual-stack cluster, flannel waits if only %s has rules", (family) => {
  expect(flannelWaits("10.244.0.0/16,fd00:1::/56", { healthy: true, [family]: synchronized })).toBe(true);
});
