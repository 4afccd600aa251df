// Lets a delete command find out whether its machine is still in the Pulumi program.
//
// Pulumi runs a delete command from the state, so the command cannot see the program. The program therefore writes
// temporary files for each of its machines, and listed.sh reads them. The name of their folder contains the TCP port of
// the Pulumi process, so the files are valid only while that port is open. ARCHITECTURE.md explains the design.

import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machine-spec/machine";
import { fingerprint } from "../util/fingerprint";
import { plainHostKey } from "../util/host-key";
import { memoize } from "../util/memoize";
import { enginePort, knownValue, urnOf } from "../util/sdk-internals";
import { parseUrn } from "../util/urn";
import { ListingFolder } from "./listing-folder";

/**
 * Returns two hashes that identify a machine in a role: one includes its SSH host key, the other its address and
 * bastion. A match of either hash is enough. The name and instance ID alone are not unique, because machines on
 * different networks can have the same private address.
 */
export function listingKeys(role: string, machine: MachineArgs): pulumi.Output<string>[] {
  const { hostKey, proxy } = machine.ssh;
  const key = (...parts: pulumi.Input<string>[]) =>
    pulumi.all([instanceOf(machine), ...parts]).apply((all) => fingerprint(role, machine.name, ...all.map(String)));
  return [
    key(pulumi.output(hostKey).apply((line) => plainHostKey(`${line}`))),
    key(machine.address, proxy?.host ?? ""),
  ];
}

/** Holds what a resource needs so that its delete command can check whether its machines are still in the program. */
export interface Listing {
  /**
   * Files for the delete command: hashes that identify its machines and its resource. The command uses them to check
   * whether a machine is still in the Pulumi program, and removes nothing in that case.
   */
  input: Record<string, pulumi.Input<string>>;
  /**
   * Resolves when temporary files show that the machines are still in the Pulumi program. Use it as the `dependsOn` of
   * the resource that has the delete command, so that the files exist before that command can check them.
   */
  written: Promise<pulumi.Resource[]>;
  /**
   * Records in a temporary file when Pulumi has registered the resource. If Pulumi deletes the resource after that, it
   * is destroying the stack and not replacing the resource, so the delete command must remove the machine.
   */
  registered(resource: pulumi.Resource): void;
}

/**
 * Writes one temporary file for each machine hash in `keys`, to show delete commands that these machines are still in
 * the program. `name` and `parent` identify the resource whose deletion removes the machines.
 */
export function listing(name: string, parent: pulumi.Resource | undefined, keys: pulumi.Output<string>[]): Listing {
  // Identify the resource by its name and its parents' types. Unlike a full URN, this value stays the same when the
  // stack or the project is renamed.
  const owner = urnOf(parent ?? (pulumi.runtime.getStackResource() as pulumi.Resource)).then((urn) =>
    fingerprint(parseUrn(urn).qualifiedType, name),
  );
  const write = async (state: string) => writeKeys(keys, `${await owner} ${state}`);
  const written = write("registering").then((): pulumi.Resource[] => []);
  return {
    input: { listed: pulumi.all(keys).apply((all) => `${all.join("\n")}\n`), owner },
    written,
    // Ignore a failed registration here, because Pulumi already reports that error.
    registered: (resource) => void urnOf(resource).then(() => write("registered"), ignore),
  };
}

/**
 * Writes temporary files that show that a machine is still in the Pulumi program. Use it for a machine that no longer
 * has a delete command. Its old delete command in the state finds the files, and does not remove the machine.
 */
export function listWithoutCommand(keys: pulumi.Output<string>[]): Promise<void> {
  return writeKeys(keys, "none registered");
}

/**
 * Makes the removals of this update fail if their bastion is unreachable, except for the addresses in `lost` (see
 * bastion.sh). Call it synchronously, because Pulumi may replace an instance before it registers the cluster.
 */
export function requireBastions(lost: string[]): void {
  addFacts(["needs bastions", ...lost.map((address) => `lost bastion ${address}`)]);
}

/** Writes lines that any delete command of this update can read. Each must contain a space. */
export function addFacts(lines: string[]): void {
  currentFolder()?.addFacts(lines);
}

function ignore(): void {}

async function writeKeys(keys: pulumi.Output<string>[], line: string): Promise<void> {
  const folder = currentFolder();
  if (folder) await Promise.all(keys.map(async (key) => folder.write(`${await knownValue(key)}`, line)));
}

function currentFolder(): ListingFolder | undefined {
  const engine = pulumi.runtime.getEngine();
  // The files are only for delete commands, which never run in a preview or with Pulumi's test mocks.
  return engine === undefined || pulumi.runtime.isDryRun() ? undefined : openListingFolder(engine);
}

/** Each operation has its own folder, because one process can run many operations through the Automation API. */
const openListingFolder = memoize((_engine: object) => new ListingFolder(`${enginePort()}`));
