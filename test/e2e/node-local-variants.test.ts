import { afterAll, beforeAll, expect, test } from "vitest";
import { command, isHealthy } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { readServers } from "./node-local/proxies";

// Node-local proxies in an IPv6 cluster with an external etcd and the certificate mode `kubeadm`.

const lab = new Lab("node-local-variants", "lab-ipv6");

beforeAll(async () => {
  await lab.begin();
  const etcd = [1, 2, 3].map((i) => ({ name: `etcd-${i}`, address: lab.configured.subnet.replace("/64", `2${i}`) }));
  const cluster = { loadBalancer: { nodeLocal: true }, certificates: { mode: "kubeadm" } };
  lab.configure({ machines: { loadBalancers: [], etcd }, cluster });
  await lab.up();
});
afterAll(() => lab.end());

test("every node uses the IPv6 addresses of the API servers, and the exported kubeconfig works", async () => {
  const servers = lab.configured.controlPlanes.map(({ name, address }) => `${name} ${address}`);
  for (const node of [...lab.controlPlanes, ...lab.workers]) expect(await readServers(lab, node)).toEqual(servers);
  await lab.on("etcd-1", "test ! -e /etc/kubeadm-ha/api-proxy");
  expect((await lab.get("nodes")).items).toHaveLength(4);
  await isHealthy(lab);
});

test("a drill measures the loss of the kubeconfig's server through the worker's proxy", async () => {
  const drill = ["drill", "--only=balancer,stopped,killed", "--seconds=10", "--break-this-cluster", "--json"];
  const { status, stdout, output } = await command(lab, ...drill);
  console.log(output);
  expect(status, output).toBe(0);
  expect(JSON.parse(stdout).faults).toMatchObject([
    { leftOut: "every node has its own proxy" },
    { machine: "cp-1" },
    { machine: "cp-1" },
  ]);
});
