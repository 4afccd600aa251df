// Converts the settings of the control-plane components to stack options.

import { optionOfEtcdFlag } from "../../components/cluster/validation/etcd";
import { defaultDataDir } from "../../components/kubeadm/etcd-flags";
import { unmentionedControllers } from "../../components/kubeadm/kept-defaults";
import type { LeaderElection } from "../../components/kubeadm/options";
import type { ResolvedEtcd, ResolvedOptions } from "../../components/kubeadm/resolved-options";
import { withoutEmpty } from "../lib/json";
import type { Warn } from "./compare";
import type { InspectedNode } from "./facts";
import type { ClusterConfiguration, LocalEtcd } from "./objects";
import { type PodSettings, podSettings } from "./static-pods";

type Flags = Record<string, string>;

type PodOptions = Pick<
  ResolvedOptions,
  "featureGates" | "leaderElection" | "apiServer" | "controllerManager" | "scheduler" | "etcd"
>;

export function controlPlaneOptions(
  configuration: ClusterConfiguration,
  nodes: InspectedNode[],
  warn: Warn,
): PodOptions {
  const apiServer = podSettings("kube-apiserver", configuration.apiServer, nodes, warn);
  const controllerManager = podSettings("kube-controller-manager", configuration.controllerManager, nodes, warn);
  const scheduler = podSettings("kube-scheduler", configuration.scheduler, nodes, warn);
  const pods = [apiServer, controllerManager, scheduler];
  adjustApiServer(apiServer.extraArgs, warn);
  dropEncryptionFile(apiServer);
  adjustControllerManager(controllerManager.extraArgs, configuration);
  for (const path of pods.flatMap(ownFiles))
    warn(`${path} stays on the existing control-plane nodes; copy it to each new node before the node joins`);
  return {
    featureGates: featureGates(pods, warn),
    leaderElection: leaderElection([controllerManager, scheduler], warn),
    apiServer: withoutEmpty(apiServer),
    controllerManager: withoutEmpty(controllerManager),
    scheduler: withoutEmpty(scheduler),
    etcd: configuration.etcd?.external ? undefined : etcdOptions(configuration.etcd?.local, nodes, warn),
  };
}

/** Removes a flag, and returns its value. */
function take(flags: Flags, name: string): string | undefined {
  const value = flags[name];
  delete flags[name];
  return value;
}

function adjustApiServer(flags: Flags, warn: Warn): void {
  if (flags["anonymous-auth"] === "true") take(flags, "anonymous-auth");
  const { "enable-admission-plugins": enabled, "disable-admission-plugins": disabled } = flags;
  if (enabled !== undefined && !`${enabled},${disabled}`.includes("NodeRestriction")) {
    flags["disable-admission-plugins"] = [disabled, "NodeRestriction"].filter(Boolean).join(",");
    warn(
      "kube-apiserver: NodeRestriction is off and stays off; to enable it, remove it from disable-admission-plugins",
    );
  }
}

/** The stack imports the keys, and writes its own file. A new node could not mount the user's file. */
function dropEncryptionFile(pod: PodSettings): void {
  const file = take(pod.extraArgs, "encryption-provider-config");
  take(pod.extraArgs, "encryption-provider-config-automatic-reload");
  const others = Object.values({ ...pod.extraArgs, ...pod.extraEnvs });
  pod.extraVolumes = pod.extraVolumes.filter(({ mountPath }) => {
    const isInside = (path?: string): boolean => `${path}/`.startsWith(mountPath.replace(/\/*$/, "/"));
    return !isInside(file) || others.some(isInside);
  });
}

function adjustControllerManager(flags: Flags, { clusterName = "kubernetes" }: ClusterConfiguration): void {
  if (clusterName !== "kubernetes") flags["cluster-name"] ??= clusterName;
  // Keep the controllers off that kubeadm-ha would otherwise add.
  if (flags.controllers !== undefined)
    for (const name of unmentionedControllers(flags.controllers)) flags.controllers += `,-${name}`;
}

/** The user's files that a component reads. */
function ownFiles({ extraArgs }: PodSettings): string[] {
  return Object.entries(extraArgs).flatMap(([name, value]) =>
    /(file|config|authority)$/.test(name) && value.startsWith("/") && value !== "/etc/kubernetes/pki/ca.crt"
      ? [`the file of --${name} (${value})`]
      : [],
  );
}

function featureGates(pods: PodSettings[], warn: Warn): Record<string, boolean> {
  const lists = pods.map(({ extraArgs }) => take(extraArgs, "feature-gates") ?? "");
  const gates = new Map<string, boolean>();
  for (const [, name, value] of lists.join(",").matchAll(/(\w+)\s*=\s*(\w+)/g))
    if (!gates.has(name)) gates.set(name, /^(t|1)/i.test(value));
  for (const [name, on] of gates)
    warn(`the feature gate ${name}=${on} will apply to every component, including the kubelets`);
  return Object.fromEntries(gates);
}

function leaderElection(pods: PodSettings[], warn: Warn): LeaderElection {
  const flags = { leaseDuration: "lease-duration", renewDeadline: "renew-deadline", retryPeriod: "retry-period" };
  const options = Object.entries(flags).map(([option, flag]) => {
    const [first, second] = pods.map(({ extraArgs }) => take(extraArgs, `leader-elect-${flag}`));
    if (first !== second)
      warn(`--leader-elect-${flag}=${first ?? second} will apply to both kube-controller-manager and kube-scheduler`);
    return [option, first ?? second];
  });
  return withoutEmpty(Object.fromEntries(options));
}

function etcdOptions(recorded: LocalEtcd | undefined, nodes: InspectedNode[], warn: Warn): ResolvedEtcd {
  const { extraArgs, extraEnvs, extraVolumes } = podSettings("etcd", recorded, nodes, warn);
  const dataDir = recorded?.dataDir ?? defaultDataDir;
  const options: ResolvedEtcd = { dataDir: dataDir === defaultDataDir ? undefined : dataDir };
  for (const { name } of extraVolumes) warn(`etcd: the volume ${name} is not carried over; add it to cluster.patches`);
  for (const [flag, option] of Object.entries(optionOfEtcdFlag)) {
    const value = option === "dataDir" ? undefined : take(extraArgs, flag);
    if (value !== undefined)
      Object.assign(options, { [option]: flag.startsWith("auto-compaction") ? value : Number(value) });
  }
  if (options.autoCompactionRetention) options.autoCompactionMode ??= "periodic";
  // etcd reads a plain number as hours.
  if (options.autoCompactionMode === "periodic" && /^\d+$/.test(options.autoCompactionRetention ?? ""))
    options.autoCompactionRetention += "h";
  return withoutEmpty({ ...options, extraArgs, extraEnvs });
}
