// Warns of valid settings that do not work as intended.

import * as pulumi from "@pulumi/pulumi";
import type { Addon } from "../addons/options";
import { clusterAddress } from "../machine-spec/machine";
import { normalizeEndpoint, socketHost } from "../util/addresses";
import { requireText } from "../util/files";
import type { Problem } from "../util/problems";
import { knownValue } from "../util/sdk-internals";
import type { KubeadmClusterArgs } from "./args";
import { addressPoolWarnings, type UsedAddress } from "./validation/address-pools";
import type { ClusterSpec } from "./validation/cluster-spec";
import { componentConfigWarnings } from "./validation/component-configs";
import { removedGateWarnings } from "./validation/flag-names";
import type { Paths } from "./validation/plan";
import { poolKubeletProblems } from "./validation/pool-kubelet";
import { versionWarnings } from "./validation/version";

export async function warnOfSettings(spec: ClusterSpec, paths: Paths, component: pulumi.Resource): Promise<void> {
  const warn = ({ path, message }: Problem): void => void pulumi.log.warn(`${path}: ${message}`, component);
  const find = (options: KubeadmClusterArgs): Problem[] =>
    [versionWarnings, removedGateWarnings, componentConfigWarnings].flatMap((list) => list(options, paths));
  [...find(spec.options), ...poolKubeletProblems(spec, paths, find)].forEach(warn);
  const manifests = await Promise.all((spec.options.addons ?? []).map(readManifest));
  if (manifests.some((text) => text?.includes("IPAddressPool")))
    addressPoolWarnings(manifests, await listUsedAddresses(spec), paths).forEach(warn);
}

/** If the value fails to resolve, the resource that needs it reports the error. */
const known = (value?: pulumi.Input<string>): Promise<string | undefined> => knownValue(value).catch(() => undefined);

/** Returns undefined for a URL, which only a node downloads. */
async function readManifest({ name, file, manifest }: Addon): Promise<string | undefined> {
  return file === undefined ? known(manifest) : requireText(`add-on ${name}:`, file);
}

/** Omits the addresses that a preview does not know yet. */
async function listUsedAddresses({ options, nodes, loadBalancers, etcdMachines }: ClusterSpec): Promise<UsedAddress[]> {
  const all = [
    { owner: "the API's virtual IP", address: options.loadBalancer?.virtualAddress },
    {
      owner: "the API endpoint",
      address: socketHost(normalizeEndpoint((await known(options.controlPlaneEndpoint)) ?? "")),
    },
    ...[...nodes, ...loadBalancers, ...etcdMachines].flatMap((machine) =>
      [machine.address, clusterAddress(machine), machine.secondAddress].map((address) => ({
        owner: machine.name,
        address,
      })),
    ),
  ];
  const addresses = await Promise.all(all.map(({ address }) => known(address)));
  return all.flatMap(({ owner }, i) => (addresses[i] === undefined ? [] : [{ owner, address: addresses[i] }]));
}
