// A provider may give a new VM the address of a running VM without complaint. Both machines would then be unreliable.

import { sshPort } from "../../util/ports";
import type { Problem } from "../../util/problems";
import type { Properties } from "./changes";
import type { StoredVm } from "./stored";

/** The addresses that the program gives a VM. They are undefined if the provider chooses them. */
export interface WantedAddresses {
  machine: string;
  address?: string;
  port?: number;
  privateAddress?: string;
  stored?: StoredVm;
}

/** Finds the machines of one component whose address belongs to a different VM in the state. */
export function findAddressConflicts(wanted: WantedAddresses[], all: StoredVm[], isDirect: boolean): Problem[] {
  const clusters = new Set(wanted.flatMap(({ stored }) => stored?.cluster ?? []));
  // Separate networks may have the same private addresses.
  const isNear = (vm: StoredVm): boolean =>
    wanted.some(({ stored }) => stored === vm) || (vm.cluster !== undefined && clusters.has(vm.cluster));
  const owners = new Map<string, StoredVm>();
  for (const vm of all.filter(({ isGone }) => !isGone)) {
    const { address, port = sshPort, privateAddress } = vm.addresses ?? {};
    if (address && (isNear(vm) || (isDirect && vm.listed?.ssh.proxy === undefined)))
      owners.set(`${address} ${port}`, vm);
    if (privateAddress && isNear(vm)) owners.set(privateAddress, vm);
  }
  return wanted.flatMap(({ machine, address, port = sshPort, privateAddress, stored }, i) => {
    const keys = [`${address} ${port}`, `${privateAddress}`];
    const [owner, taken] =
      keys
        .map((key, j) => [owners.get(key), [address, privateAddress][j]] as const)
        .find(([vm]) => vm !== undefined && vm !== stored) ?? [];
    if (owner === undefined) return [];
    const message =
      `"${machine}" would get the address ${taken} of the existing VM ${owner.listed?.name ?? owner.name}; give each ` +
      "name a fixed address instead of using index. To reuse an address, remove its machine in an earlier update";
    return [{ path: `names[${i}]`, message }];
  });
}

/** Whether a VM that was not replaced still has the address `before`, although the program now expects `after`. */
export function keepsAddress(outputs: Properties, before: string, after: string): boolean {
  const words = new Set(JSON.stringify(outputs).split(/[^\w.:-]+/));
  return words.has(before) && !words.has(after);
}
