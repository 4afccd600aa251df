// Reads what the proxies on the nodes do.
import type { Lab } from "../../support/cluster/lab";

/** The API servers that the running proxy of a node has, each as "NAME ADDRESS". */
export async function readServers(lab: Lab, node: string): Promise<string[]> {
  const state = await lab.on(node, "socat - /run/kubeadm-ha-api-proxy/admin.sock <<<'show servers state'");
  return [...state.matchAll(/ control-planes \d+ (\S+ \S+)/g)].map(([, server]) => server);
}

/**
 * Makes a node read its Node through its proxy five times a second, each time on a new connection. Returns a function
 * that stops the requests, and returns the longest time without a successful response in seconds.
 */
export async function startRequests(lab: Lab, node: string): Promise<() => Promise<number>> {
  const request = `curl -sf -m 2 -o /dev/null --cacert /etc/kubernetes/pki/ca.crt \
    --cert /var/lib/kubelet/pki/kubelet-client-current.pem https://127.0.0.1:7445/api/v1/nodes/${node}`;
  const loop = `while sleep 0.2; do (${request} && echo $EPOCHREALTIME >>/run/responses) & done`;
  const start =
    "cat >/run/requests; date +%s.%N >/run/responses; systemd-run --quiet --unit=requests bash /run/requests";
  await lab.on(node, start, { input: loop });
  return async () => {
    const text = await lab.on(node, "date +%s.%N >>/run/responses; systemctl stop requests; cat /run/responses");
    const times = text
      .trim()
      .split("\n")
      .map(Number)
      .sort((a, b) => a - b);
    return Math.max(...times.slice(1).map((time, i) => time - times[i]));
  };
}
