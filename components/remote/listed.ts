// Lets the delete commands of an update find out which machines the running program still lists.
//
// Pulumi runs a delete command from the state, so the command cannot see the program. The program therefore writes
// files for each listed machine, and listed.sh reads them. The folder's name contains the port of the Pulumi operation,
// so the files are valid only while that operation runs. docs/architecture.md explains the design.

import { spawn } from "node:child_process";
import { mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machines/machine";
import { fingerprint } from "../util/fingerprint";
import { plainHostKey } from "../util/host-key";
import { memoize } from "../util/memoize";
import { enginePort, knownValue, urnOf } from "../util/sdk-internals";

/**
 * Two keys that identify a machine in a role. A match of either key is enough. Name and instance ID alone would confuse
 * machines that have the same private address on different networks.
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

/** The inputs and dependencies that a resource with a delete command needs for listed.sh. */
export interface Listing {
  /** The input files that `listed_still` of listed.sh reads. */
  input: Record<string, pulumi.Input<string>>;
  /** Resolves when the files are written. The resource must not be registered earlier. */
  written: Promise<pulumi.Resource[]>;
  /** Records that Pulumi has registered the resource, and so is not replacing it. */
  registered(resource: pulumi.Resource): void;
}

/** Lists machines, by their keys, on behalf of the resource `name` below `parent`. */
export function listing(name: string, parent: pulumi.Resource | undefined, keys: pulumi.Output<string>[]): Listing {
  // The types and the name in the URN. Renaming the stack or the project does not change the owner.
  const owner = urnOf(parent ?? (pulumi.runtime.getStackResource() as pulumi.Resource)).then((urn) =>
    fingerprint(urn.split("::")[2], name),
  );
  const write = async (state: string) => writeKeys(keys, `${await owner} ${state}`);
  const written = write("registering").then((): pulumi.Resource[] => []);
  return {
    input: { listed: pulumi.all(keys).apply((all) => `${all.join("\n")}\n`), owner },
    written,
    // A failed registration is reported by the resource itself.
    registered: (resource) => void urnOf(resource).then(() => write("registered"), ignore),
  };
}

/** Lists a machine that has no delete command now, but may have one in the state. */
export function listWithoutCommand(keys: pulumi.Output<string>[]): Promise<void> {
  return writeKeys(keys, "none registered");
}

function ignore(): void {}

async function writeKeys(keys: pulumi.Output<string>[], line: string): Promise<void> {
  const engine = pulumi.runtime.getEngine();
  // Neither a preview nor mocks run delete commands.
  if (engine === undefined || pulumi.runtime.isDryRun()) return;
  await Promise.all(
    keys.map(async (key) => {
      const file = join(folderOf(engine), `${await knownValue(key)}`);
      writeFileSync(`${file}.new`, `${line}\n`);
      renameSync(`${file}.new`, file);
    }),
  );
}

/** One folder per Pulumi operation, because one process can run many operations through the Automation API. */
const folderOf = memoize((_engine: object) => {
  const port = `${enginePort()}`;
  const folder = createFolder(`kubeadm-ha-listed.${port}.`);
  // The program may exit before Pulumi deletes resources, so a separate process removes the folder afterwards.
  const watch = 'while (exec 3<>"/dev/tcp/127.0.0.1/$1"); do sleep 1; done; rm -rf "$2"';
  spawn("bash", ["-c", watch, "kubeadm-ha", port, folder], { cwd: "/", detached: true, stdio: "ignore" })
    .on("error", ignore)
    .unref();
  return folder;
});

/** Prefers /tmp, because the program and the provider may have different values of TMPDIR. */
function createFolder(prefix: string): string {
  try {
    return mkdtempSync(join("/tmp", prefix));
  } catch {
    return mkdtempSync(join(tmpdir(), prefix));
  }
}
