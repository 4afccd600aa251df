import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll, run } from "../../support/process";
import { type EchoPod, echoNamespace } from "./echo";

/** Tests the pod network. `pods` returns the echo servers, one on each node. */
export function carriesPods(lab: Lab, pods: () => EchoPod[]): void {
  const inPod = (pod: string, script: string) =>
    lab.kubectl(["-n", echoNamespace, "exec", pod, "--", "timeout", "10", "bash", "-c", script]);

  test("every pod reaches the pod on every node by IP address", async () => {
    const pairs = pods().flatMap((from) => pods().map((to) => ({ from, to })));
    const families = pods()[0].addresses.length;
    expect(pairs).toHaveLength((lab.controlPlanes.length + lab.workers.length) ** 2);
    for (const { from, to } of pairs) {
      expect(to.addresses).toHaveLength(families);
      for (const address of to.addresses)
        expect(await inPod(from.name, `cat </dev/tcp/${address}/8080`), `${from.node} to ${address}`).toBe(to.node);
    }
  });

  test("a pod reaches every endpoint of a Service through the Service's DNS name", async (context) => {
    const { items } = await lab.get("pods", "-n", "kube-system", "-l", "k8s-app=kube-dns");
    const bridged = (await lab.on("cp-1", "ls /proc/sys/net")).includes("bridge");
    if (await hasBridgeFilter()) expect(bridged, "nodes have the host kernel's br_netfilter").toBe(true);
    // Without br_netfilter, a reply from a pod on the same node bypasses the Service's address translation.
    const clients = pods().filter(({ node }) => bridged || !items.some((pod: Any) => pod.spec.nodeName === node));
    context.skip(clients.length === 0, "the host kernel has no br_netfilter, and CoreDNS runs on every node");
    const [{ name, node }] = clients;
    const expected = pods()
      .map((pod) => pod.node)
      .filter((other) => bridged || other !== node);
    const seen = new Set<string>();
    await poll("a response from every pod behind the Service", 60, async () => {
      seen.add(await inPod(name, `timeout 2 cat </dev/tcp/echo.${echoNamespace}.svc.cluster.local/8080`));
      expect([...seen].sort()).toEqual(expected.sort());
    });
  });

  test("kubectl reads the log of a pod on every node", async () => {
    for (const { name, node } of pods())
      expect(await lab.kubectl(["-n", echoNamespace, "logs", name]), node).toContain(`${node} listens`);
  });
}

/** Whether the host kernel, which all lab machines share, has br_netfilter or can load it as a module. */
async function hasBridgeFilter(): Promise<boolean> {
  const script = "PATH=$PATH:/sbin:/usr/sbin; test -e /proc/sys/net/bridge || modprobe --dry-run --quiet br_netfilter";
  return (await run(["sh", "-c", script])).status === 0;
}
