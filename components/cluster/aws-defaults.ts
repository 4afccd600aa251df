import * as pulumi from "@pulumi/pulumi";
import { shutdownDelayFlag } from "../kubeadm/patches";
import { isDeferred, plainValues } from "../machine-spec/plain-values";
import type { KubeadmClusterArgs } from "./args";

/**
 * An NLB needs 10 s to notice a failing `/readyz`, and has been measured to send new connections for another 40 s:
 * https://github.com/aws/containers-roadmap/issues/470
 */
const shutdownDelay = "70s";

/** Adds the defaults that differ on the machines of AwsMachines. They are saved with the settings for a recovery. */
export function withAwsDefaults(args: KubeadmClusterArgs): KubeadmClusterArgs {
  const [{ aws }] = args.controlPlanes;
  if (aws === undefined) return args;
  return withBackupRegion(aws.networkLoadBalancer ? withShutdownDelay(args) : args, aws.zone.slice(0, -1));
}

function withShutdownDelay(args: KubeadmClusterArgs): KubeadmClusterArgs {
  const given = args.apiServer?.extraArgs;
  const add = (flags?: object): Record<string, string> => ({ [shutdownDelayFlag]: shutdownDelay, ...flags });
  const extraArgs = isDeferred(given) ? pulumi.output(given).apply(add) : add(given);
  return { ...args, apiServer: { ...args.apiServer, extraArgs } };
}

/** rclone finds a bucket's region when it first reads from the bucket, which it never does in write-only mode. */
function withBackupRegion(args: KubeadmClusterArgs, region: string): KubeadmClusterArgs {
  const copyTo = args.backup?.copyTo;
  if (!copyTo?.writeOnly || copyTo.region || copyTo.endpoint || copyTo.accessKeyId) return args;
  if (!plainValues(copyTo).url?.startsWith("s3://")) return args;
  return { ...args, backup: { ...args.backup, copyTo: { ...copyTo, region } } };
}
