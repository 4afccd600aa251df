/** Exported as `kubeadm-ha/policies`, for use in your own policy pack. Cluster programs do not load this module. */

import type { ResourceValidationPolicy } from "@pulumi/policy";
import { refuseStaleBuild } from "../components/util/stale-build";
import { backups, closedApi, encryptedSecrets, protectedAuthorities } from "./cluster";
import { oddVoters, spreadZones } from "./etcd";
import { supportedVersion } from "./versions";

/** All kubeadm-ha policies. Each policy is mandatory unless the pack's configuration sets a different level. */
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
