// Uploads the script archive from a resource hook. Pulumi calls the hook only for a Command that it creates or updates,
// so an update connects to no machine on which it has nothing to do.

import { AsyncResource } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machine-spec/machine";
import { fingerprint } from "../util/fingerprint";
import { memoize } from "../util/memoize";
import { enginePort, knownValue, parentOf, urnOf } from "../util/sdk-internals";
import { cacheArchive } from "./archive-cache";
import { uploadArchive } from "./archive-upload";
import { resolveLogin } from "./login";

/** A Command that runs scripts from the archive. */
interface ArchiveUser {
  name: string;
  machines: MachineArgs[];
  /** Whether the scripts run only when the Command is deleted. */
  deletes?: boolean;
}

/** Creates a Command with a hook that gives its machines the script archive. */
export function withArchive<Command extends pulumi.Resource>(
  user: ArchiveUser,
  opts: pulumi.CustomResourceOptions,
  create: (opts: pulumi.CustomResourceOptions) => Command,
): Command {
  // Pulumi's test mocks cannot register hooks.
  if (enginePort() === undefined) return create(opts);
  const component = listAncestors(opts.parent).find((each) => pulumi.resourceType(each).startsWith("kubeadm-ha:"));
  if (component === undefined) throw new Error(`the step ${user.name} belongs to no component`);
  const { hook, commands } = registerHook(component);
  const command = create({ ...opts, hooks: { beforeCreate: [hook], beforeUpdate: [hook] } });
  commands.push({ ...user, command });
  return command;
}

/** Returns a resource and its parents, outermost first. */
function listAncestors(resource?: pulumi.Resource): pulumi.Resource[] {
  return resource === undefined ? [] : [...listAncestors(parentOf(resource)), resource];
}

type Registered = ArchiveUser & { command: pulumi.Resource };

/**
 * Returns a name for a component's hook that is as unique as the component's URN. The name must be stable, because
 * Pulumi rewrites the state for every resource whose hooks change.
 */
export function hookName(component: pulumi.Resource): string {
  return `kubeadm-ha-${fingerprint(...listAncestors(component).map(pulumi.resourceType), pulumi.resourceName(component))}`;
}

/** One hook serves all Commands of a component. */
const registerHook = memoize((component: pulumi.Resource) => {
  cacheArchive();
  const commands: Registered[] = [];
  const getUpload = memoize((machine: MachineArgs) => new Upload(machine));
  const provide = async ({ name }: pulumi.ResourceHookArgs): Promise<void> => {
    for (const { machines, deletes, command } of commands.filter((each) => each.name === name)) {
      const uploads = machines.map(getUpload);
      for (const upload of uploads) void upload.retryDuring(command);
      // A step waits on its machine for the archive. A delete command needs the archive after this program has exited.
      const attempts = uploads.map(({ firstAttempt }) => firstAttempt);
      await (deletes ? Promise.all(attempts) : Promise.race(attempts));
    }
  };
  // The Automation API runs several operations in one process, and tells them apart by the asynchronous context.
  return { hook: new pulumi.ResourceHook(hookName(component), AsyncResource.bind(provide)), commands };
});

/**
 * The upload to one machine in one update. A failure is only logged, because the step decides how long to wait for a
 * machine that is booting, and whether an unreachable machine is an error.
 */
class Upload {
  /** Resolves to the reason for a failure. */
  readonly firstAttempt: Promise<string | undefined>;
  private lastAttempt: Promise<string | undefined>;
  private logged?: string;

  constructor(private readonly machine: MachineArgs) {
    this.firstAttempt = this.attempt();
    this.lastAttempt = this.firstAttempt;
  }

  /** Repeats a failed upload until it succeeds or the Command has finished. Commands share the attempts. */
  async retryDuring(command: pulumi.Resource): Promise<void> {
    let finished = false;
    void Promise.allSettled([urnOf(command)]).then(() => {
      finished = true;
    });
    while (!finished) {
      const attempt = this.lastAttempt;
      const failure = await attempt;
      if (failure === undefined || finished) return;
      this.log(failure);
      await sleep(3000, undefined, { ref: false });
      if (!finished && attempt === this.lastAttempt) this.lastAttempt = this.attempt();
    }
  }

  private log(failure: string): void {
    if (failure === this.logged) return;
    this.logged = failure;
    // Every new VM is unreachable at first, so that message stays out of the update's summary.
    const ephemeral = /connect to host|connect failed|timed out/.test(failure);
    pulumi.log.info(`${this.machine.name} has no script archive yet: ${failure}`, undefined, undefined, ephemeral);
  }

  private async attempt(): Promise<string | undefined> {
    // Until the instance ID has resolved, the address may still belong to the machine that is being replaced.
    const [route] = await Promise.all([knownValue(resolveLogin(this.machine)), knownValue(instanceOf(this.machine))]);
    return route === undefined ? "its address is not known" : uploadArchive(route);
  }
}
