// Chooses the kubelet settings that keep workloads and shutdowns from disrupting a node.

import type { Inspected } from "../login/inspect";
import type { Settings } from "./chosen-settings";

export type Size = Pick<Inspected, "cpus" | "memory">;

/** Returns the user's `kubelet` and `patches`, with reservations and shutdown periods unless the user has set any. */
export function protectionSettings(machines: Size[], given: Settings, externalEtcd = false): Settings {
  const sets = (pattern: RegExp): boolean => Object.keys(given.kubelet ?? {}).some((key) => pattern.test(key));
  const addsShutdown = !sets(/^shutdownGracePeriod/);
  return {
    kubelet: {
      ...(!sets(/^(kubeReserved|systemReserved|reservedMemory|reservedSystemCPUs)$/) && reservations(machines)),
      // Ubuntu's unattended-upgrades limits logind's delay to 30 s.
      ...(addsShutdown && { shutdownGracePeriod: "30s", shutdownGracePeriodCriticalPods: "15s" }),
      ...given.kubelet,
    },
    patches:
      addsShutdown && !externalEtcd && !given.etcdEndpoints ? [etcdStopsLast, ...(given.patches ?? [])] : given.patches,
  };
}

/** At a shutdown, the kubelet stops all static pods at once, but the API server needs etcd for 10 s more. */
const etcdStopsLast = {
  target: "etcd",
  patch: "spec: {containers: [{name: etcd, lifecycle: {preStop: {sleep: {seconds: 11}}}}]}",
};

/** All nodes share one kubelet configuration, so the smallest machine decides. */
function reservations(machines: Size[]): Record<string, { cpu: string; memory: string }> {
  const smallest = (key: "cpus" | "memory"): number => Math.min(...machines.map((machine) => machine[key]));
  const cpu = `${Math.min(50 + 10 * smallest("cpus"), 500)}m`;
  const memory = Math.min(Math.max(Math.round(smallest("memory") / 20), 128), 1024);
  return { kubeReserved: { cpu, memory: `${2 * memory}Mi` }, systemReserved: { cpu, memory: `${memory}Mi` } };
}
