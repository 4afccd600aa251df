import { existsSync, readFileSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";

/**
 * Writes the stack's kubeconfig to `file`, with the client certificate and key in the PEM text `identity`. An existing
 * file keeps its other settings, and must have only this cluster and its administrator.
 */
export function writeKubeconfig(file: string, stack: string, identity: string): void {
  const own = parse(stack);
  const path = existsSync(file) ? realpathSync(file) : file;
  const config = (existsSync(path) && parse(readFileSync(path, "utf8"), { prettyErrors: false })) || own;
  const summary = ({ clusters, users }: typeof own): string =>
    `${clusters?.length} ${users?.length} ${users?.[0]?.name} ${clusters?.[0]?.cluster?.["certificate-authority-data"]}`;
  if (summary(config) !== summary(own))
    throw new Error(
      `the cluster's certificates were renewed, but ${file} was not changed, because it has other clusters or users; name a new file with --kubeconfig`,
    );
  const [certificate, key] = identity.split(/(?=-----BEGIN )/).map((pem) => Buffer.from(pem).toString("base64"));
  config.users[0].user = { "client-certificate-data": certificate, "client-key-data": key };
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, stringify(config, { version: "1.1", lineWidth: 0 }), { mode: 0o600, flag: "wx" });
  renameSync(temporary, path);
}
