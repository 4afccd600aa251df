import { InstallMode } from "../../../../components";
import { machinesWithPaths } from "../../../../components/machine-spec/machine-lists";
import { contains, isIp, parseCidr } from "../../../../components/util/addresses";
import { checks, type Problem } from "../../../../components/util/problems";
import { configPaths } from "../lists";
import type { AroundMachines } from "../source";
import { sshKeys } from "../ssh";
import type { LabConfig } from "./schema";

/** Validates a lab configuration. */
export function labChecks(machines: LabConfig, { cluster, ...keys }: AroundMachines): Problem[] {
  const { problems, check } = checks();
  const { subnet: text } = machines;
  const subnets = text.split(",").map(parseCidr);
  const inside = (address = "") =>
    subnets.some((subnet) => subnet === undefined || contains(subnet, address)) || !isIp(address);
  check(
    subnets.every((subnet) => subnet !== undefined),
    "machines.subnet",
    `"${text}" is not a valid CIDR; examples: 10.89.40.0/24, or 10.89.40.0/24,fd00:10:89:40::/64 for dual-stack`,
  );
  for (const { path, name, ...machine } of machinesWithPaths(machines, configPaths.machines)) {
    for (const key of ["address", "secondAddress"] as const)
      check(
        inside(machine[key]),
        `${path}.${key}`,
        `"${machine[key]}" is outside the lab's subnet; use an address in ${text}`,
      );
    check(
      name !== "network",
      `${path}.name`,
      '"network" is reserved for the container network; choose a different name',
    );
  }
  const { virtualAddress } = cluster.loadBalancer ?? {};
  check(
    inside(virtualAddress),
    "cluster.loadBalancer.virtualAddress",
    `"${virtualAddress}" is outside the lab's subnet; use an address in ${text}`,
  );
  check(
    cluster.install === undefined || cluster.install.mode === InstallMode.Packages,
    "cluster.install",
    "lab machines can install only from the lab's own bundle or from packages; remove this key, or set mode: packages",
  );
  check(
    cluster.name === undefined,
    "cluster.name",
    "cannot be used with lab machines, because the lab finds its containers by the stack's name; remove this key",
  );
  for (const [key, value] of Object.entries(sshKeys(keys)))
    check(value === undefined, key, "is not used, because the SSH key for lab machines is generated; remove it");
  return problems;
}
