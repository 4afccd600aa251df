import type https from "node:https";
import { isIP } from "node:net";
import { parse, stringify } from "yaml";

/**
 * Converts a kubeconfig into a file for kubectl and options for HTTPS requests. If the API endpoint is a DNS name, it
 * resolves only on the lab's machines. The client therefore connects to the load balancer's IP address, and verifies
 * the certificate against the DNS name.
 */
export function administrator(kubeconfig: string, loadBalancer: () => string) {
  const config = parse(kubeconfig);
  const [{ cluster }] = config.clusters;
  const [{ user }] = config.users;
  const url = new URL(cluster.server);
  const address = () => url.hostname.replace(/^\[(.*)\]$/, "$1");
  if (isIP(address()) === 0) {
    cluster["tls-server-name"] = url.hostname;
    url.hostname = loadBalancer();
    cluster.server = url.origin;
  }
  const decode = (text: string) => Buffer.from(text, "base64");
  const client: https.RequestOptions = {
    host: address(),
    port: url.port,
    servername: cluster["tls-server-name"],
    ca: decode(cluster["certificate-authority-data"]),
    cert: decode(user["client-certificate-data"]),
    key: decode(user["client-key-data"]),
    agent: false,
  };
  return { file: stringify(config), client };
}
