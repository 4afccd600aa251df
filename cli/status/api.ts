import { X509Certificate } from "node:crypto";
import https from "node:https";
import type { TLSSocket } from "node:tls";
import { gunzipSync } from "node:zlib";
import { socketAddress } from "../../components/util/addresses";
import { apiPort } from "../../components/util/ports";
import type { Client } from "../kubeconfig";
import type { ApiFacts, NodeFacts } from "./facts";

/** Milliseconds that one request may take. */
const limit = 2_500;

/** Control loops of which one replica works at a time, by the lease that says which. */
const loops = ["kube-controller-manager", "kube-scheduler"];

// biome-ignore lint/suspicious/noExplicitAny: as Kubernetes has it
type Json = any;

/** What else the cluster says of itself, for whoever has no list of its machines. */
export interface ApiRecords {
  /** Names of the machines that are to be Nodes, as the last `up` has told the cluster. */
  admitted?: string[];
  /** kubeadm's ClusterConfiguration. */
  configuration?: string;
}

/**
 * Asks the API whether it is ready, and who is in the cluster. Where the endpoint does not answer, the control planes
 * are asked themselves, as far as they can be reached from here.
 */
export async function queryApi(client: Client, controlPlanes: string[]): Promise<ApiFacts & ApiRecords> {
  const begun = performance.now();
  const { begins, expires } = client;
  const endpoint = client.server;
  try {
    const [ready, told] = await Promise.all([ask(client, "/readyz"), tell((path) => ask(client, path))]);
    const milliseconds = Math.round(ready.at - begun);
    const answered = told.nodes?.find(({ name }) => ready.names.includes(name))?.name;
    const asked = { endpoint, begins, expires, answered, ...told };
    if (ready.status === 200) return { ...asked, milliseconds };
    return { ...asked, failure: `HTTP status ${ready.status} at /readyz`, refused: true };
  } catch (error) {
    const servers = controlPlanes.map((address) => `https://${socketAddress(address, apiPort)}`);
    const others = servers.map((server) => tell((path) => ask({ ...client, server }, path)));
    const told = await Promise.any(others).catch(() => nothing);
    return { endpoint, begins, expires, failure: (error as Error).message, ...told };
  }
}

const nothing = { leaders: {} };

/** What is read of the API. From its cache, which it has as well while etcd has no quorum. */
export const stored = [
  "/api/v1/nodes",
  "/api/v1/namespaces/kube-system/configmaps/kubeadm-ha-nodes",
  "/api/v1/namespaces/kube-system/configmaps/kubeadm-config",
  "/apis/apps/v1/namespaces/kube-system/deployments/coredns",
  ...loops.map((name) => `/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${name}`),
].map((path) => `${path}?resourceVersion=0`);

/** What the API has stored, by whoever asks it for a path. */
export async function tell(
  asker: (path: string) => Promise<Pick<ApiResponse, "status" | "body" | "date">>,
): Promise<Pick<ApiFacts, "leaders" | "nodes" | "dns"> & ApiRecords> {
  const get = async (path: string) => {
    const { status, body, date } = await asker(path);
    return status === 200 ? { ...JSON.parse(body), date } : undefined;
  };
  const [nodes, admitted, kubeadm, coredns, ...leases] = await Promise.all(stored.map(get));
  return {
    nodes: nodes?.items.map(nodeOf),
    dns: coredns?.spec.replicas > 0 ? (coredns.status.readyReplicas ?? 0) : undefined,
    leaders: Object.fromEntries(leases.flatMap((lease, i) => leaderOf(loops[i], lease))),
    admitted: admitted?.data?.nodes?.split("\n").flatMap((line: string) => line.split(" ")[0] || []),
    configuration: kubeadm?.data?.ClusterConfiguration,
  };
}

/** A lease that nobody has renewed in its time is nobody's, by the clock of the API server. */
function leaderOf(name: string, lease: Json): [string, string][] {
  const { holderIdentity, renewTime, leaseDurationSeconds } = lease?.spec ?? {};
  const alive = holderIdentity && Date.parse(renewTime) + leaseDurationSeconds * 1000 > lease.date;
  // Behind the machine's name there is a unique id.
  return alive ? [[name.replace("kube-", ""), holderIdentity.replace(/_.*/, "")]] : [];
}

function nodeOf({ metadata, spec, status }: Json): NodeFacts {
  const conditions: Json[] = status.conditions ?? [];
  const ready = conditions.find(({ type }) => type === "Ready");
  return {
    name: metadata.name,
    controlPlane: "node-role.kubernetes.io/control-plane" in (metadata.labels ?? {}),
    address: status.addresses?.find(({ type }: Json) => type === "InternalIP")?.address ?? "",
    version: status.nodeInfo?.kubeletVersion?.replace(/^v/, "") ?? "",
    ready: ready?.status === "True",
    conditions: [
      ...(ready === undefined || ready.status === "True" ? [] : [ready.message]),
      ...conditions.filter(({ type, status }) => type !== "Ready" && status === "True").map(({ type }) => type),
    ],
    schedulable: spec?.unschedulable !== true,
  };
}

/** What the API answers to one request. */
interface ApiResponse {
  status: number;
  body: string;
  /** When it was answered, as performance.now() has it, and as the API server has it. */
  at: number;
  date: number;
  /** The names in the API server's certificate, its machine's among them. */
  names: string[];
}

function ask({ server, tls, headers }: Client, path: string): Promise<ApiResponse> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(limit);
    // A list of hundreds of Nodes is some megabytes, and a tenth of that compressed.
    const accepting = { ...headers, "accept-encoding": "gzip" };
    const request = https.get(`${server}${path}`, { ...tls, headers: accepting, agent: false, signal }, (response) => {
      const isGzip = response.headers["content-encoding"] === "gzip";
      const parts: Buffer[] = [];
      const der = (response.socket as TLSSocket).getPeerCertificate().raw;
      const names = new X509Certificate(der).subjectAltName ?? "";
      response
        .on("data", (part) => parts.push(part))
        .once("error", fail)
        .once("end", () =>
          resolve({
            status: response.statusCode ?? 0,
            body: `${isGzip ? gunzipSync(Buffer.concat(parts)) : Buffer.concat(parts)}`,
            at: performance.now(),
            date: Date.parse(response.headers.date ?? ""),
            names: [...names.matchAll(/DNS:([^, ]+)/g)].map(([, name]) => name),
          }),
        );
    });
    const fail = (error: Error) =>
      reject(signal.aborted ? new Error(`no answer within ${limit / 1000} s`) : new Error(error.message));
    request.once("error", fail);
  });
}
