// `kubeadm-ha init --backup` without `--ssh`: a stack that creates the AWS machines of a lost cluster again.

import { CertificateMode } from "../../components/kubeadm/certificate-options";
import type { Keys } from "../../components/util/tree";
import { type Flags, mergeSettings } from "../lib/new-stack/chosen-settings";
import { withKeys } from "../lib/new-stack/keys";
import type { NewStack } from "../lib/new-stack/new-stack";
import { configProblems } from "../lib/new-stack/validate";
import { say } from "../lib/output";
import { type OpenedBackup, recoverClusterSettings } from "./from-backup";

export function recoverAwsStack(backup: OpenedBackup, flags: Flags): NewStack {
  const { aws: machines, ...old } = backup.settings.config;
  if (machines === undefined)
    throw new Error(
      "--ssh is missing, and the backup has no settings to create AWS machines from; list the new control-plane " +
        "nodes, for example: --ssh admin@192.0.2.11,192.0.2.12,192.0.2.13",
    );
  const unused = (["workers", "etcd", "load-balancers", "bastion", "virtual-ip"] as const).find((flag) => flags[flag]);
  if (unused)
    throw new Error(`--${unused} needs --ssh; without both, the stack creates the AWS machines of the backup`);
  const given = mergeSettings(flags, old.cluster);
  if (given.certificates?.mode === CertificateMode.Kubeadm)
    throw new Error(
      "certificates.mode is kubeadm, but the CA keys cannot be copied to machines that do not exist yet; to keep " +
        'them in the stack, pass a --settings file with "certificates: { mode: pulumi }"',
    );
  const cluster = recoverClusterSettings(backup, given);
  if (machines.networkLoadBalancer) cluster.controlPlaneEndpoint = undefined;
  const config = withKeys({ ...old, machines, cluster }, backup.files);
  const secrets = backup.settings.secrets
    .filter(([key]) => key === "cluster" || key === "aws")
    .map(([key, ...rest]): Keys => [key === "aws" ? "machines" : key, ...rest]);
  const warnings = configProblems(config, secrets);
  if (!cluster.controlPlaneEndpoint && !machines.networkLoadBalancer?.dnsName)
    warnings.push("the API endpoint changes, so existing kubeconfigs need a new server address");
  for (const warning of warnings) say(`warning: ${warning}`);
  const region = machines.zones[0].slice(0, -1);
  return { name: flags.stack, config: { "aws:region": region, ...config }, sshKeys: {}, secrets, warnings };
}
