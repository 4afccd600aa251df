import { refuseUpdatePlan } from "./components/remote/update-plans";
import { checkedClusterName } from "./stacks/program/cluster-name";
import { readConfig } from "./stacks/program/config";
import { withDefaults } from "./stacks/program/defaults";
import { selectSource } from "./stacks/program/machine-providers";
import { listMembers } from "./stacks/program/members";
import { keepSecret, keepSecretInStack } from "./stacks/program/secret-propagation";
import { StackCluster } from "./stacks/program/stack-cluster";

/**
 * Converts the stack configuration into a cluster, and returns the stack's outputs.
 * `directory` holds the stack configurations. A project that `kubeadm-ha init` created passes its own folder.
 */
async function program(directory?: string): Promise<Record<string, unknown>> {
  refuseUpdatePlan();
  const config = readConfig(directory);
  const name = await checkedClusterName(config);
  const { machines, authorities, importedKeys, giveUp, secrets } = config;
  const { name: _, ...options } = config.cluster;
  const kept = keepSecret(secrets);
  keepSecretInStack(secrets);
  const { defaults, outputs = {}, ...sourced } = selectSource(machines).machines(name, machines, config);
  const args = { ...withDefaults(options, defaults), authorities, importedKeys, giveUp, ...sourced };
  const cluster = new StackCluster(name, args, config).outputs;

  const { controlPlanes, etcdMachines = [], workerPools = [] } = sourced;
  return {
    endpoint: kept(cluster.endpoint),
    caCertificate: kept(cluster.caCertificate),
    kubeconfig: cluster.kubeconfig,
    nodes: kept([
      ...controlPlanes.map(({ name, address }) => ({ name, address, role: "control-plane" })),
      ...workerPools.flatMap((pool) => pool.machines.map(({ name, address }) => ({ name, address, role: pool.name }))),
    ]),
    members: kept(listMembers(config, controlPlanes, etcdMachines)),
    version: kept(options.kubernetesVersion),
    // Pulumi warns about an undefined output.
    ...Object.fromEntries(Object.entries(outputs).flatMap(([key, value]) => (value ? [[key, kept(value)]] : []))),
  };
}

module.exports = program;
