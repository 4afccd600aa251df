import { beforeAll, expect, test } from "vitest";
import { ExternalEtcd, KubeadmHosts, LoadBalancers, Pki } from "../../../../components";
import { type Authority, newAuthority } from "../../../support/authority";
import { hostKey, sshKey } from "../../../support/fixtures";
import { refusal, urns } from "../../../support/pulumi/urns";

const ssh = { privateKey: sshKey, hostKey };
/** Machines with addresses of their own; each part has a network. */
const machines = (...names: string[]) => {
  network++;
  return names.map((name, i) => ({ name, address: `10.${network}.0.${i + 1}`, ssh }));
};
let network = 0;
let ca: Authority;
beforeAll(async () => {
  ca = await newAuthority();
});

/** A part that is used by itself: what makes it, and its name. */
type Part = [name: string, make: () => unknown];

function balancers(name: string, list: string[], virtualAddress?: string): Part {
  const args = { machines: machines(...list), controlPlanes: machines("cp-1"), virtualAddress };
  return [name, () => new LoadBalancers(name, { ...args, caCertificate: ca.certificate })];
}

function etcd(name: string, first: string): Part {
  const args = { machines: machines(first, "e-2", "e-3") };
  return [name, () => new ExternalEtcd(name, args)];
}

function hosts(name: string, controlPlane: string, worker: string): Part {
  const args = { kubernetesVersion: "1.36.3", install: { mode: "packages" as const } };
  const lists = { controlPlanes: machines(controlPlane), workers: machines(worker) };
  return [name, () => new KubeadmHosts(name, { ...args, ...lists })];
}

function pki(name: string, ...own: string[]): Part {
  const authorities = () => Object.fromEntries(own.map((which) => [which, ca]));
  return [name, () => new Pki(name, { endpoint: "api.example.com:6443", authorities: authorities() })];
}

test.each<[string, boolean, Part, Part]>([
  ["load balancers", true, balancers("api", ["eu-lb"]), balancers("api-eu", ["lb"])],
  ["load balancers alike", false, balancers("api", ["eu-lb"]), balancers("api-eu", ["eu-lb"])],
  [
    "pairs",
    true,
    balancers("a", ["x-virtual-address-1", "2"], "192.0.2.1"),
    balancers("a-virtual-address-x", ["1", "2"], "192.0.2.2"),
  ],
  ["members of etcd", true, etcd("store", "eu-1"), etcd("store-eu", "1")],
  ["their turns", true, etcd("store", "x-rollout-1"), etcd("store-rollout-x", "1")],
  ["their certificates", true, etcd("store", "x-etcd-pki-1"), etcd("store-etcd-pki-x", "1")],
  ["an etcd called after another", false, etcd("store", "e-1"), etcd("store-etcd", "e-1")],
  ["hosts", true, hosts("nodes", "cp-1", "eu-1"), hosts("nodes-eu", "1", "node-2")],
  ["CAs", true, pki("prod"), pki("prod-etcd")],
  ["others", true, pki("prod"), pki("prod-front-proxy")],
  ["CAs of one's own", false, pki("prod", "etcd"), pki("prod-etcd")],
  ["parts of different kinds", false, etcd("prod", "eu-1"), hosts("prod-eu", "1", "2")],
])("%s: two parts are refused just where they have a URN in common", async (_, refused, ...parts) => {
  const [first, second] = [await urns(parts[0][1]), await urns(parts[1][1])];
  for (const each of [first, second]) expect(new Set(each).size).toBe(each.length);
  expect(first.some((urn) => second.includes(urn))).toBe(refused);
  const message = await refusal(() => parts.map(([, make]) => make()));
  for (const [name] of refused ? parts : []) expect(message).toContain(` "${name}"`);
  expect(message !== "").toBe(refused);
});

test("two load balancers cannot be on one machine, which has one configuration of HAProxy", async () => {
  const [machine] = machines("lb-1");
  const make = (name: string) => {
    const args = { machines: [machine], controlPlanes: machines("cp-1"), caCertificate: ca.certificate };
    return new LoadBalancers(name, args);
  };
  expect(await refusal(() => [make("api"), make("other")])).toBe(
    `LoadBalancers "other" has 1 problem; nothing of it was made:\n` +
      `  machines[0].address: "${machine.address}" is machines[0].address of load balancers "api"; expected: one of its own`,
  );
});
