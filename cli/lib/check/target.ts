import { clusterAddress } from "../../../components/machine-spec/machine";
import type { PoolSettings } from "../../../components/machine-spec/worker-pool";
import { type ListedMachine, listWithRoles } from "../../../components/remote/inventory";
import { routeOf } from "../../../components/remote/login";
import { checkConfig } from "../../../stacks/program/config";
import type { StaticConfig } from "../../../stacks/program/machine-providers/static/schema";
import { convertStaticMachines } from "../../../stacks/program/machine-providers/static/source";
import type { Config } from "../../../stacks/program/schema";
import { secretTexts, withoutTexts } from "../../../stacks/program/secrets";
import { createClient } from "../kubeconfig/client";
import { type ClusterChoice, listClusters, requireAgent, requireCluster } from "../stack/stack";
import { stackValues } from "../stack/values";
import { readStackState, type StackState } from "../stack-state";

export interface TargetMachine extends ListedMachine {
  secondAddress?: string;
  /** Set only for a worker. */
  pool?: PoolSettings;
}

/** The machines to check, and the settings of their cluster. */
export interface Target {
  machines: TargetMachine[];
  options: Config["cluster"] & Pick<Config, "importedKeys">;
  /** The cluster's CA in PEM. Undefined before the first update. */
  caCertificate?: string;
  /** Replaces the stack's secret values in a message. */
  mask(text: string): string;
}

/**
 * Reads static machines from the stack configuration, so that they can be checked before the first update. All other
 * machines are known only after the Pulumi program has run, so they are read from the state.
 */
export async function targetOfStack(choice: ClusterChoice): Promise<Target> {
  const { stack, placed, unread, mask } = await stackValues(choice.stack);
  const { source } = (placed.raw.machines ?? {}) as { source?: string };
  const state = await readStackState(stack, { showSecrets: true });
  if (source !== "static" && placed.unread.length === 0) return targetOfState(state, choice);
  const caCertificate = readCa(listClusters(state)[0]?.kubeconfig);
  try {
    return {
      ...targetOfConfig(checkConfig(placed.raw, [...unread, ...placed.unread], {}, placed.file)),
      caCertificate,
      mask,
    };
  } catch (error) {
    throw new Error(mask((error as Error).message));
  }
}

function readCa(kubeconfig?: string): string | undefined {
  return kubeconfig && createClient(kubeconfig).tls.ca?.toString();
}

/** Converts a validated configuration with static machines. */
export function targetOfConfig(config: Config): Target {
  const lists = convertStaticMachines(config.machines as StaticConfig, config, (key) => key);
  // The configuration and the keys are plain values, so the machines contain no Outputs.
  const machines = listWithRoles(lists).map(({ role, machine }) => {
    const { name, secondAddress } = machine;
    return { name, role, secondAddress, address: clusterAddress(machine), ssh: routeOf(machine) } as TargetMachine;
  });
  const pools = config.machines.workerPools.map((pool) => ({
    ...pool,
    machines: pool.machines.map(({ name }) => name),
  }));
  const options = { ...config.cluster, importedKeys: config.importedKeys };
  return { machines: withPools(machines, pools), options, mask: (text) => text };
}

type NamedPool = PoolSettings & { machines: string[] };

function withPools(machines: TargetMachine[], pools: NamedPool[]): TargetMachine[] {
  const byWorker = new Map(pools.flatMap((pool) => pool.machines.map((name) => [name, pool])));
  return machines.map((machine) => ({ ...machine, pool: byWorker.get(machine.name) }));
}

/** Reads a cluster from a state that was exported with `--show-secrets`. */
function targetOfState(state: StackState, { cluster }: ClusterChoice): Target {
  const advice = "To check the machines first, list them with --ssh; see 'kubeadm-ha check --help'";
  const { name, machines, kubeconfig } = requireCluster(state, cluster, advice);
  requireAgent(machines);
  const component = state.findComponent("KubeadmCluster", name);
  if (component === undefined) throw new Error(`the state has no settings for the cluster ${name}; run 'pulumi up'`);
  const options = component.inputs as Target["options"];
  const roster = state.findComponent("Roster", `${name}-roster`);
  const secrets = [...component.secretInputs, ...(roster?.secretInputs ?? [])].flatMap(([key, value]) =>
    secretTexts("cluster", { [key]: value }, undefined),
  );
  const pools = (roster?.inputs.pools ?? []) as NamedPool[];
  return {
    machines: withPools(machines, pools),
    options,
    caCertificate: readCa(kubeconfig),
    mask: (message) => withoutTexts(message, secrets),
  };
}
