import { isIPv6 } from "node:net";
import { describe, expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { type EchoPod, echoNamespace } from "./echo";
import { isWhole } from "./kubernetes";
import { carriesPods } from "./network";

/**
 * Defines the tests for a new cluster with these address families. The first family is the cluster's primary family.
 * `pods` returns the echo servers.
 */
export function usesFamilies(lab: Lab, families: string[], pods: () => EchoPod[]): void {
  describe("is healthy after its first up", () => isWhole(lab));
  describe("has a working pod network", () => carriesPods(lab, pods));

  test("every Node has an address and a pod CIDR in each family", async () => {
    const { items } = await lab.get("nodes");
    for (const { metadata, spec, status } of items) {
      const internal = status.addresses.filter(({ type }: Any) => type === "InternalIP");
      expect(internal.map(({ address }: Any) => address)).toEqual(addressesOf(lab, metadata.name));
      expect(spec.podCIDRs.map(familyOf)).toEqual(families);
    }
  });

  test("a Service responds in each family, and DNS resolves each of its addresses", async () => {
    const { spec } = await lab.get("service", "echo", "-n", echoNamespace);
    expect(spec.clusterIPs.map(familyOf)).toEqual(families);
    const inPod = (script: string) =>
      lab.kubectl(["-n", echoNamespace, "exec", pods()[0].name, "--", "timeout", "20", "bash", "-c", script]);
    for (const address of spec.clusterIPs) {
      const nodes = pods().map(({ node }) => node);
      for (let i = 0; i < 5; i++) expect(nodes).toContain(await inPod(`cat </dev/tcp/${address}/8080`));
      const database = isIPv6(address) ? "ahostsv6" : "ahostsv4";
      expect(await inPod(`getent ${database} echo.${echoNamespace}.svc.cluster.local`)).toContain(`${address} `);
    }
  });

  test("etcd members have URLs in the primary family", async () => {
    const { members } = await lab.etcd("cp-1", "member", "list");
    for (const { name, clientURLs, peerURLs } of members) {
      const [address] = addressesOf(lab, name);
      const host = isIPv6(address) ? `[${address}]` : address;
      expect([clientURLs, peerURLs]).toEqual([[`https://${host}:2379`], [`https://${host}:2380`]]);
    }
  });

  test("every kubelet has a serving certificate with all the addresses of its node", async () => {
    const names = "openssl x509 -noout -ext subjectAltName -in /var/lib/kubelet/pki/kubelet-server-current.pem";
    for (const machine of [...lab.controlPlanes, ...lab.workers]) {
      const sans = [...(await lab.on(machine, names)).matchAll(/IP Address:([^,\s]+)/g)].map(([, address]) => address);
      expect(sans.map(plain).sort()).toEqual(addressesOf(lab, machine).map(plain).sort());
    }
  });

  test("a second up and a preview report no changes", async () => {
    await lab.up("--expect-no-changes");
    const { status, output } = await lab.pulumi("preview", "--expect-no-changes");
    expect(status, output).toBe(0);
  });
}

/** Returns a machine's configured addresses, with the primary address first. */
function addressesOf(lab: Lab, name: string): string[] {
  const { controlPlanes, workerPools } = lab.configured;
  const all = [...controlPlanes, ...workerPools.flatMap((pool: Any) => pool.machines)];
  const { address, secondAddress } = all.find((machine) => machine.name === name);
  return [address, ...(secondAddress ? [secondAddress] : [])];
}

function familyOf(range: string): string {
  return range.includes(":") ? "IPv6" : "IPv4";
}

/** Normalizes an address, because an IPv6 address can be written in several ways. */
function plain(address: string): string {
  return isIPv6(address) ? new URL(`http://[${address}]`).hostname : address;
}
