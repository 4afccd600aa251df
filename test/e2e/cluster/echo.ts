import type { Any, Lab } from "../../support/cluster/lab";
import { flannelImage } from "../../support/place";

/** A pod that answers each connection to port 8080 with the name of its node, and then logs a line. */
export interface EchoPod {
  node: string;
  name: string;
  address: string;
  /** All IP addresses of the pod: one, or two in a dual-stack cluster. */
  addresses: string[];
}

export const echoNamespace = "echo";

/** Deploys an echo server on every node, and the Service `echo` for them, with the given IP families. */
export async function deployEcho(lab: Lab, families = ["IPv4"]): Promise<EchoPod[]> {
  await lab.kubectl(["apply", "-f", "-"], { input: JSON.stringify(manifest(families)) });
  const rollout = ["-n", echoNamespace, "rollout", "status", "daemonset/echo", "--timeout=90s"];
  await lab.kubectl(rollout, { deadline: 100 });
  const { items } = await lab.get("pods", "-n", echoNamespace);
  return items.map(({ spec, metadata, status }: Any) => ({
    node: spec.nodeName,
    name: metadata.name,
    address: status.podIP,
    addresses: status.podIPs.map(({ ip }: Any) => ip),
  }));
}

/** The host directories that contain binaries and libraries. */
const system = ["usr", "bin", "lib", "lib64"];

/**
 * Returns the pod spec of an echo server. No image with network tools is available offline, so the pod uses flannel's
 * image and mounts the node's binaries and libraries. This works with any base distribution of the flannel image.
 */
export function echoPod(families = ["IPv4"]) {
  const listen = families.includes("IPv6") ? "TCP6-LISTEN:8080,ipv6only=0" : "TCP-LISTEN:8080";
  const answer = 'echo -n "$NODE"; echo "$NODE was asked" >&2';
  const container = {
    name: "echo",
    image: flannelImage,
    imagePullPolicy: "Never",
    command: ["bash", "-c", `echo "$NODE listens"; exec socat ${listen},fork,reuseaddr SYSTEM:'${answer}'`],
    env: [{ name: "NODE", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
    // Use a startup probe that runs a command. A TCP probe would add lines to the pod's log. A readiness probe would
    // start a process every second on every node, which uses a quarter of two CPU cores.
    startupProbe: {
      exec: { command: ["grep", "-q", ":1F90 .* 0A", "/proc/net/tcp", "/proc/net/tcp6"] },
      periodSeconds: 1,
      failureThreshold: 60,
    },
    volumeMounts: system.map((name) => ({ name, mountPath: `/${name}`, readOnly: true })),
  };
  return {
    // Run on every node, including control-plane nodes.
    tolerations: [{ operator: "Exists" }],
    containers: [container],
    volumes: system.map((name) => ({ name, hostPath: { path: `/${name}` } })),
  };
}

function manifest(families: string[]): object {
  const labels = { app: "echo" };
  const metadata = { name: "echo", namespace: echoNamespace };
  const ipFamilyPolicy = families.length > 1 ? "RequireDualStack" : "SingleStack";
  const privileged = { "pod-security.kubernetes.io/enforce": "privileged" };
  const items = [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: echoNamespace, labels: privileged } },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: labels, ports: [{ port: 8080 }], ipFamilyPolicy },
    },
    {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      metadata,
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: echoPod(families) } },
    },
  ];
  return { apiVersion: "v1", kind: "List", items };
}
