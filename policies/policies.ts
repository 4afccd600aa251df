/** Policies for packs of a team's own, as `kubeadm-ha/policies`. No program of a cluster loads them. */

import type { ResourceValidationPolicy } from "@pulumi/policy";
import { refuseStaleBuild } from "../components/util/stale-build";
import { backups, closedApi, encryptedSecrets, protectedAuthorities } from "./cluster";
import { oddVoters, spreadZones } from "./etcd";
import { supportedVersion } from "./versions";

/** All of them, each mandatory unless a pack's configuration says otherwise. */
export const policies: ResourceValidationPolicy[] = [
  oddVoters,
  spreadZones,
  closedApi,
  encryptedSecrets,
  supportedVersion,
  protectedAuthorities,
  backups,
];

refuseStaleBuild();
