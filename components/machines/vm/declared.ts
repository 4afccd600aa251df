// The names of the VMs that the program declares. Users copy a machine to add fields, so only its name identifies it.

import { perOperation } from "../../util/per-operation";

const getNames = perOperation(() => new Set<string>());

export function declareVm(name: string): void {
  getNames().add(name);
}

export function isDeclaredVm({ name }: { name: string }): boolean {
  return getNames().has(name);
}
