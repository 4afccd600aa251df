import { parse, stringify } from "yaml";
import { socketAddress } from "../util/addresses";
import { apiPort } from "../util/ports";

/** The contents of a kubeconfig with one cluster and one user. Certificates and keys are in PEM format. */
export interface KubeconfigValues {
  clusterName: string;
  /** The API server address, as `host:port`. */
  endpoint: string;
  caCertificate: string;
  user: string;
  /** Set either `certificate` and `privateKey`, or `token`. */
  certificate?: string;
  privateKey?: string;
  token?: string;
  namespace?: string;
}

/** Renders a self-contained kubeconfig, with the certificates and credentials embedded. */
export function kubeconfig(values: KubeconfigValues): string {
  const context = `${values.user}@${values.clusterName}`;
  return stringify(
    {
      apiVersion: "v1",
      kind: "Config",
      clusters: [
        {
          name: values.clusterName,
          cluster: {
            server: `https://${values.endpoint}`,
            "certificate-authority-data": base64(values.caCertificate),
          },
        },
      ],
      users: [
        {
          name: values.user,
          user: {
            "client-certificate-data": base64(values.certificate),
            "client-key-data": base64(values.privateKey),
            token: values.token,
          },
        },
      ],
      contexts: [
        { name: context, context: { cluster: values.clusterName, user: values.user, namespace: values.namespace } },
      ],
      "current-context": context,
    },
    { version: "1.1", lineWidth: 0 },
  );
}

/**
 * Returns the kubeconfig with its server changed to `endpoint` (`host:port`). Clients then verify the TLS name
 * `kubernetes`, which is in every API server certificate, so no certificate has to change.
 */
export function withServer(text: string, endpoint: string): string {
  const config = parse(text);
  Object.assign(config.clusters[0].cluster, { server: `https://${endpoint}`, "tls-server-name": "kubernetes" });
  return stringify(config, { version: "1.1", lineWidth: 0 });
}

/**
 * Returns the kubeconfig with the first of the control-plane `nodes` as its server. Each node also gets its own cluster
 * and context, whose names end in `/NODE`.
 */
export function withNodeServers(text: string, nodes: { name: string; host: string }[]): string {
  const config = parse(text);
  const [{ name, cluster }] = config.clusters;
  const [context] = config.contexts;
  const at = (host: string): object => ({
    ...cluster,
    server: `https://${socketAddress(host, apiPort)}`,
    "tls-server-name": "kubernetes",
  });
  config.clusters = [
    { name, cluster: at(nodes[0].host) },
    ...nodes.map((node) => ({ name: `${name}/${node.name}`, cluster: at(node.host) })),
  ];
  config.contexts = [
    context,
    ...nodes.map((node) => ({
      name: `${context.name}/${node.name}`,
      context: { ...context.context, cluster: `${name}/${node.name}` },
    })),
  ];
  return stringify(config, { version: "1.1", lineWidth: 0 });
}

/** The name of the first cluster in a kubeconfig. */
export function clusterNameOf(text: string): string | undefined {
  return parse(text)?.clusters?.[0]?.name;
}

/** The server address and TLS settings of the first cluster in a kubeconfig. */
export function parseCluster(text: string): { host: string; port: number; caCertificate: string; serverName?: string } {
  const [{ cluster }] = parse(text).clusters;
  const { hostname, port } = new URL(cluster.server);
  return {
    host: hostname.replace(/^\[|\]$/g, ""),
    port: Number(port || 443),
    caCertificate: Buffer.from(cluster["certificate-authority-data"], "base64").toString(),
    serverName: cluster["tls-server-name"],
  };
}

function base64(text?: string): string | undefined {
  return text && Buffer.from(text).toString("base64");
}
