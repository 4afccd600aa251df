import { X509Certificate } from "node:crypto";
import https from "node:https";
import type { TLSSocket } from "node:tls";
import { gunzipSync } from "node:zlib";
import { policyKey } from "../../../components/network/manifest-parts";
import { socketAddress } from "../../../components/util/addresses";
import { apiPort } from "../../../components/util/ports";
import type { Client } from "../kubeconfig/client";
import { extensionNotes, type GetAll } from "./extensions";
import type { ApiFacts, NodeFacts } from "./facts";
import { inspectPolicies } from "./network-policy";
import { findRemovedMarks } from "./node-drift";
import { markRemoved } from "./removed-machines";
import { policyEngine, systemDaemonSets, systemPodNotes } from "./system-pods";

/** The timeout of one request, in milliseconds. */
const limit = 2_500;

/** The components that use leader election. Each has a Lease with the same name. */
const loops = ["kube-controller-manager", "kube-scheduler"];

// biome-ignore lint/suspicious/noExplicitAny: untyped Kubernetes objects
type Json = any;

/** Data from the cluster's ConfigMaps. `kubeadm-ha status --kubeconfig` builds the list of machines from this data. */
export interface ApiRecords {
  /** The expected Node names, which the last `pulumi up` wrote to the kubeadm-ha-nodes ConfigMap. */
  admitted?: string[];
  /** kubeadm's ClusterConfiguration. */
  configuration?: string;
}

/**
 * Checks that the API is ready, and reads the cluster's state. If the endpoint does not respond, it tries to read the
 * state directly from the API servers at the `controlPlanes` addresses.
 */
export async function queryApi(client: Client, controlPlanes: string[]): Promise<ApiFacts & ApiRecords> {
  const begun = performance.now();
  const { begins, expires } = client;
  const endpoint = client.server;
  try {
    const [ready, state, extensions] = await Promise.all([
      ask(client, "/readyz"),
      readState(getter(client)),
      extensionNotes(getter(client)),
    ]);
    const milliseconds = Math.round(ready.at - begun);
    const answered = state.nodes?.find(({ name }) => ready.names.includes(name))?.name;
    const facts = { endpoint, begins, expires, answered, ...state };
    if (ready.status === 200)
      return { ...facts, milliseconds, extensions, ...(await readDetails(getter(client), state)) };
    return { ...facts, failure: `HTTP status ${ready.status} at /readyz`, refused: true };
  } catch (error) {
    const servers = controlPlanes.map((address) => `https://${socketAddress(address, apiPort)}`);
    const others = servers.map((server) => readState(getter({ ...client, server })));
    const state = await Promise.any(others).catch(() => nothing);
    return { endpoint, begins, expires, failure: (error as Error).message, ...state };
  }
}

/** Returns a client for the first of the API servers at `hosts` that reports that it is ready, or else `client`. */
export function selectReadyServer(client: Client, hosts: string[]): Promise<Client> {
  const attempts = hosts.map(async (host) => {
    const own = { ...client, server: `https://${socketAddress(host, apiPort)}` };
    if ((await ask(own, "/readyz")).status !== 200) throw new Error(`${host} is not ready`);
    return own;
  });
  return Promise.any(attempts).catch(() => client);
}

function getter(client: Client): GetAll {
  return (paths) => Promise.all(paths.map(async (path) => parseObject(await ask(client, path))));
}

/** Returns the object in a successful response, with the server's time as `date`. */
export function parseObject({ status, body, date }: Pick<ApiResponse, "status" | "body" | "date">): Json {
  return status === 200 ? { ...JSON.parse(body), date } : undefined;
}

const nothing = { leaders: {} };

/**
 * The API paths that `kubeadm-ha status` reads. With `resourceVersion=0`, the API server responds from its cache, which
 * also works while etcd has no quorum.
 */
export const stored = [
  "/api/v1/nodes",
  "/api/v1/namespaces/kube-system/configmaps/kubeadm-ha-nodes",
  "/api/v1/namespaces/kube-system/configmaps/kubeadm-config",
  "/api/v1/namespaces/kube-system/configmaps/kubeadm-ha-settled",
  "/apis/apps/v1/namespaces/kube-system/deployments/coredns",
  "/apis/apps/v1/namespaces/kube-system/daemonsets/coredns-local",
  "/api/v1/namespaces/kube-flannel/configmaps/flannel",
  ...systemDaemonSets.map(({ namespace, name }) => `/apis/apps/v1/namespaces/${namespace}/daemonsets/${name}`),
  ...loops.map((name) => `/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${name}`),
].map((path) => `${path}?resourceVersion=0`);

type State = Pick<ApiFacts, "leaders" | "nodes" | "dns" | "dnsIsIncomplete" | "incomplete" | "allowlist" | "flannel">;

/**
 * Requests every API path in `stored`, and extracts the Nodes, the leaders, the CoreDNS state and the ConfigMap data.
 */
export async function readState(getAll: GetAll): Promise<State & ApiRecords> {
  const [nodes, admitted, kubeadm, managed, coredns, localDns, flannel, ...rest] = await getAll(stored);
  const leases = rest.slice(systemDaemonSets.length);
  const lacks = findRemovedMarks(managed?.data?.nodes);
  const dnsPods = (coredns?.status?.readyReplicas ?? 0) + (localDns?.status.numberReady ?? 0);
  return {
    nodes: nodes?.items.map((node: Json) =>
      markRemoved({ ...parseNode(node), lacks: lacks(node) }, admitted?.data?.removed),
    ),
    dns: coredns?.spec.replicas > 0 || localDns ? dnsPods : undefined,
    dnsIsIncomplete: coredns?.status?.unavailableReplicas > 0 || localDns?.status.numberUnavailable > 0,
    incomplete: systemDaemonSets.filter((_, i) => rest[i]?.status.numberUnavailable > 0).map(({ name }) => name),
    flannel: flannel && {
      networkPolicy: flannel.data?.[policyKey] !== undefined,
      readyEngines: rest[systemDaemonSets.indexOf(policyEngine)]?.status.numberReady ?? 0,
    },
    leaders: Object.fromEntries(leases.flatMap((lease, i) => leaderOf(loops[i], lease))),
    admitted: admitted?.data?.nodes?.split("\n").flatMap((line: string) => line.split(" ")[0] || []),
    allowlist: admitted?.data?.nodes?.split("\n").filter(Boolean),
    configuration: kubeadm?.data?.ClusterConfiguration,
  };
}

/** Makes the requests that depend on the state. */
export async function readDetails(getAll: GetAll, state: State): Promise<Pick<ApiFacts, "systemPods" | "policies">> {
  const [systemPods, policies] = await Promise.all([systemPodNotes(getAll, state), inspectPolicies(getAll, state)]);
  return { systemPods, policies };
}

/**
 * Returns the component and the node that holds its Lease, or nothing if the Lease has expired. The expiry is checked
 * against the API server's clock, because the local clock may differ.
 */
function leaderOf(name: string, lease: Json): [string, string][] {
  const { holderIdentity, renewTime, leaseDurationSeconds } = lease?.spec ?? {};
  const alive = holderIdentity && Date.parse(renewTime) + leaseDurationSeconds * 1000 > lease.date;
  // The holder identity has the form NODE_UUID.
  return alive ? [[name.replace("kube-", ""), holderIdentity.replace(/_.*/, "")]] : [];
}

function parseNode({ metadata, spec, status }: Json): NodeFacts {
  const conditions: Json[] = status.conditions ?? [];
  const ready = conditions.find(({ type }) => type === "Ready");
  return {
    name: metadata.name,
    controlPlane: "node-role.kubernetes.io/control-plane" in (metadata.labels ?? {}),
    address: status.addresses?.find(({ type }: Json) => type === "InternalIP")?.address ?? "",
    version: status.nodeInfo?.kubeletVersion?.replace(/^v/, "") ?? "",
    ready: ready?.status === "True",
    ...(ready?.status === "Unknown" && { isSilent: true }),
    conditions: [
      ...(ready === undefined || ready.status === "True" ? [] : [ready.message]),
      ...conditions.filter(({ type, status }) => type !== "Ready" && status === "True").map(({ type }) => type),
    ],
    schedulable: spec?.unschedulable !== true,
  };
}

interface ApiResponse {
  status: number;
  body: string;
  /** When the response arrived, from `performance.now()`. */
  at: number;
  /** The API server's time from the Date header, in milliseconds since 1970. */
  date: number;
  /** The DNS names in the API server's certificate. They include the name of its node. */
  names: string[];
}

function ask({ server, tls, headers }: Client, path: string): Promise<ApiResponse> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(limit);
    // A list of hundreds of Nodes is several megabytes, and compression reduces it to about a tenth.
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
