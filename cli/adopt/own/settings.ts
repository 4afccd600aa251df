// Chooses the `cluster` key of a recovered stack: the copy on the nodes, completed with what the machines run with.
import type { SavedSettings } from "../../../components/recovery/format";
import { notRecovered, secretKeys } from "../../../components/util/problems";
import { type Keys, leavesOf, replaceAt, valueAt } from "../../../components/util/tree";
import type { NodeFacts } from "../../lib/facts/node";
import { withoutEmpty } from "../../lib/json";
import type { ClusterConfig } from "../cluster-options";
import type { Warn } from "../compare";
import { backupOptions, balancerOptions, type Install, installOptions } from "./host-options";
import { kubernetesOptions } from "./kubernetes-options";
import type { Survey } from "./survey";

/** Only `install` and `backup` are known if the API does not respond. */
type RunningOptions = Partial<ClusterConfig> & { install: Install };

/** The name of an add-on's inventory ConfigMap starts with this (components/addons/inventory.sh). */
const inventoryPrefix = "kubeadm-ha-addon-";

/** `complete` is the copy with its secrets, if the user has the key of the backups. */
export function recoverSettings(
  found: Survey,
  node: NodeFacts,
  complete: SavedSettings | undefined,
  warn: Warn,
): { cluster: Partial<ClusterConfig>; secrets: Keys[] } {
  const { copy } = found;
  const running = runningOptions(found, node);
  const cluster: Partial<ClusterConfig> = copy ? structuredClone(copy.config.cluster) : withoutCopy(running, warn);
  const secrets = copy?.secrets.filter(([key]) => key === "cluster") ?? secretKeys({ cluster });
  for (const [, ...keys] of copy ? secrets : []) {
    const value = counterpart(cluster, complete?.config.cluster, keys) ?? counterpart(cluster, running, keys);
    if (typeof value === "string") replaceAt(cluster, keys, value);
  }
  for (const addon of cluster.addons ?? []) {
    if (!Object.values(addon).includes(notRecovered)) continue;
    delete addon.url;
    delete addon.sha256;
    addon.manifest = notRecovered;
    warn(
      `the manifest of the add-on ${addon.name} was not recovered; its objects stay as they are until you supply it`,
    );
  }
  if (found.cluster === undefined)
    warn(
      "the API does not respond, so the machines of an unfinished update may be missing; check the list of machines",
    );
  else if (running.kubernetesVersion !== cluster.kubernetesVersion)
    warn(`an upgrade to ${running.kubernetesVersion} is unfinished; run 'pulumi up', and then repeat that upgrade`);
  return { cluster, secrets };
}

function runningOptions(found: Survey, node: NodeFacts): RunningOptions {
  const { cluster, files, machines } = found;
  const options = cluster && kubernetesOptions(cluster, found, node);
  const addons = cluster?.documents?.addons ?? [];
  return {
    ...withoutEmpty({
      ...options,
      ...(options && balancerOptions(machines, options)),
      install: installOptions(files),
      addons: addons.map((name) => ({ name: name.replace(inventoryPrefix, ""), manifest: notRecovered })),
    }),
    backup: backupOptions(machines.find((each) => "backup/settings" in each.files)?.files),
  };
}

function withoutCopy(running: RunningOptions, warn: Warn): RunningOptions {
  warn(
    "the nodes have no copy of the settings, so the stack has what the machines run with. If you had set them, add " +
      "ignorePreflightErrors, kubeconfigEndpoint, upgrade, loadBalancer.interface, protect, extraPackages, and the " +
      "keys timeSync, selinuxPermissive, swapInContainers and etcdArchive of install. Move labels that belong to a " +
      "pool from its machines to the pool, and encrypt secret values with 'pulumi config set --secret'",
  );
  if (running.controlPlaneEndpoint !== undefined)
    warn(
      "the stack does not manage the load balancer; if kubeadm-ha installed it, " +
        "adopt the cluster again with --load-balancers",
    );
  if (running.etcdEndpoints !== undefined)
    warn(
      "the stack does not manage etcd; if kubeadm-ha installed it, add its machines to known_hosts " +
        "and adopt the cluster again",
    );
  const { mode, repository, containerdRepository } = running.install;
  if (mode === "preinstalled" || (mode === "packages" && !repository && !containerdRepository)) return running;
  const missing = mode === "bundle" ? "the bundle's source" : "the fingerprints of your repositories";
  warn(
    `cluster.install was not recovered, because the nodes do not record ${missing}; ` +
      `set it again, with mode: ${mode} and your registries, before you add a node or upgrade`,
  );
  return { ...running, install: { mode: "preinstalled" } };
}

/** Returns the value in `other` that corresponds to a path in `own`. List entries are matched by their name or host. */
function counterpart(own: unknown, other: unknown, [key, ...rest]: Keys): unknown {
  if (key === undefined || other === undefined || own === undefined) return other;
  const identify = (entry: unknown): unknown => valueAt(entry, ["name"]) ?? valueAt(entry, ["host"]);
  const child = valueAt(own, [key]);
  const id = identify(child);
  const next = Array.isArray(other) && id ? other.find((each) => identify(each) === id) : valueAt(other, [key]);
  return counterpart(child, next, rest);
}

/** Returns the paths of the values that were secrets. The machines may have new positions. */
export function machineSecrets(copy: SavedSettings | undefined, machines: object): Keys[] {
  const values = new Set(copy?.secrets.filter(([key]) => key === "machines").map((keys) => valueAt(copy.config, keys)));
  return leavesOf({ machines }).flatMap(({ keys, value }) =>
    values.has(value) && keys.at(-1) !== "name" ? [keys] : [],
  );
}
