import { stringify } from "yaml";
import { unixLines } from "../../components/util/text";
import { type Kubeconfig, parseKubeconfig } from "../lib/kubeconfig/client";
import { existingConfig, writePrivate } from "../lib/kubeconfig/file";

/**
 * Writes the stack's kubeconfig to `file`, with the client certificate and key in the PEM text `identity`. An existing
 * file keeps its other settings, and must have only this cluster and its administrator.
 */
export function writeKubeconfig(file: string, stack: string, identity: string): void {
  const own = parseKubeconfig(stack);
  const config = existingConfig(file) ?? own;
  if (!config.users || summary(config) !== summary(own))
    throw new Error(
      `the cluster's certificates were renewed, but ${file} was not changed, because it is not a kubeconfig ` +
        "for only this cluster and user; name a new file with --kubeconfig",
    );
  const [certificate, key] = identity.split(/(?=-----BEGIN )/).map((pem) => Buffer.from(pem).toString("base64"));
  config.users[0].user = { "client-certificate-data": certificate, "client-key-data": key };
  writePrivate(file, stringify(config, { version: "1.1", lineWidth: 0 }));
}

function summary({ clusters, users }: Kubeconfig): string {
  const ca = Buffer.from(clusters?.[0]?.cluster?.["certificate-authority-data"] ?? "", "base64");
  return `${clusters?.length} ${users?.length} ${users?.[0]?.name} ${unixLines(ca.toString())}`;
}
