import { beforeAll, expect, test } from "vitest";
import { ExternalEtcd, KubeadmHosts, LoadBalancers, Pki } from "../../../../components";
import { type Authority, newAuthority } from "../../../support/authority";
import { hostKey, sshKey } from "../../../support/fixtures";
import { refusal, urns } from "../../../support/pulumi/urns";

const ssh = { privateKey: sshKey, hostKey };
/** Each call uses a new subnet, so that no two components share an address. */
const machines = (...names: string[]) => {
  network++;
  return names.map((name, i) => ({ name, address: `10.${network}.0.${i + 1}`, ssh }));
};
let network = 0;
let ca: Authority;
beforeAll(async () => {
  ca = await newAuthority();
});

/** A standalone component: its name, and a function that creates it. */
type Part = [name: string, create: () => unknown];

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
  ["load balancer names that collide", true, balancers("api", ["eu-lb"]), balancers("api-eu", ["lb"])],
  ["load balancers with the same machine name", false, balancers("api", ["eu-lb"]), balancers("api-eu", ["eu-lb"])],
  [
    "virtual IP resource names that collide",
    true,
    balancers("a", ["x-virtual-address-1", "2"], "192.0.2.1"),
    balancers("a-virtual-address-x", ["1", "2"], "192.0.2.2"),
  ],
  ["etcd member names that collide", true, etcd("store", "eu-1"), etcd("store-eu", "1")],
  ["etcd rollout resource names that collide", true, etcd("store", "x-rollout-1"), etcd("store-rollout-x", "1")],
  ["etcd certificate names that collide", true, etcd("store", "x-etcd-pki-1"), etcd("store-etcd-pki-x", "1")],
  ["an etcd name that starts with the name of another etcd", false, etcd("store", "e-1"), etcd("store-etcd", "e-1")],
  ["host names that collide", true, hosts("nodes", "cp-1", "eu-1"), hosts("nodes-eu", "1", "node-2")],
  ["etcd CA names that collide", true, pki("prod"), pki("prod-etcd")],
  ["front proxy CA names that collide", true, pki("prod"), pki("prod-front-proxy")],
  ["a custom etcd CA", false, pki("prod", "etcd"), pki("prod-etcd")],
  ["components of different kinds", false, etcd("prod", "eu-1"), hosts("prod-eu", "1", "2")],
])("%s: rejects two components only if they share a URN", async (_, refused, ...parts) => {
  const [first, second] = [await urns(parts[0][1]), await urns(parts[1][1])];
  for (const each of [first, second]) expect(new Set(each).size).toBe(each.length);
  expect(first.some((urn) => second.includes(urn))).toBe(refused);
  const message = await refusal(() => parts.map(([, create]) => create()));
  for (const [name] of refused ? parts : []) expect(message).toContain(` "${name}"`);
  expect(message !== "").toBe(refused);
});

test("rejects two load balancers on one machine, because a machine has only one HAProxy configuration", async () => {
  const [machine] = machines("lb-1");
  const create = (name: string) => {
    const args = { machines: [machine], controlPlanes: machines("cp-1"), caCertificate: ca.certificate };
    return new LoadBalancers(name, args);
  };
  expect((await refusal(() => [create("api"), create("other")])).split("\n")).toEqual([
    expect.stringContaining('LoadBalancers "other" has 1 problem'),
    expect.stringContaining(
      `machines[0].address: "${machine.address}" is already used by machines[0].address of load balancers "api"`,
    ),
  ]);
});
