import { staticMachines } from "../../../../components";
import { fingerprint } from "../../../../components/util/fingerprint";
import { plainHostKey } from "../../../../components/util/host-key";
import { byRole, type MachineSource, type Roles } from "../source";
import { machineKey, proxyKey, type SshKeys, type WrapKey } from "../ssh";
import { staticChecks } from "./checks";
import { type StaticConfig, staticSchema } from "./schema";

/** Uses existing machines. */
export const staticSource: MachineSource<typeof staticSchema> = {
  schema: staticSchema,
  checks: staticChecks,
  // A reinstalled machine usually keeps its address, so detect it by its host key and `instanceId`.
  kinds: ({ controlPlanes, etcd }) =>
    Object.fromEntries(
      [...controlPlanes, ...etcd].map(({ name, hostKey, instanceId = "" }) => [
        name,
        fingerprint(plainHostKey(hostKey), instanceId),
      ]),
    ),
  machines: (_name, machines, keys) => ({ ...convertStaticMachines(machines, keys), defaults: {} }),
};

/** Returns the machines with their SSH logins, under the cluster's argument names. */
export function convertStaticMachines({ ssh, ...machines }: StaticConfig, keys: SshKeys, wrap?: WrapKey): Roles {
  const login = { ...ssh, ...machineKey(keys, wrap), proxy: ssh.proxy && { ...ssh.proxy, ...proxyKey(keys, wrap) } };
  return byRole(machines, (list) => staticMachines(list, login));
}
