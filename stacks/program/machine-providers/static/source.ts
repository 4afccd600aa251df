import { staticMachines } from "../../../../components";
import { fingerprint } from "../../../../components/util/fingerprint";
import { plainHostKey } from "../../../../components/util/host-key";
import { byRole, type MachineSource } from "../source";
import { machineKey, proxyKey } from "../ssh";
import { staticChecks } from "./checks";
import { staticSchema } from "./schema";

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
  machines(_name, { ssh, ...machines }, keys) {
    const login = { ...ssh, ...machineKey(keys), proxy: ssh.proxy && { ...ssh.proxy, ...proxyKey(keys) } };
    return { ...byRole(machines, (list) => staticMachines(list, login)), defaults: {} };
  },
};
