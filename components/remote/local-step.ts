import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machine-spec/machine";
import { userError } from "../util/errors";
import { quote } from "../util/shell-words";
import { withArchive } from "./archive-hook";
import { renderStep } from "./render";
import { onlyUsed } from "./run-on";
import { shellSources, sourcesFingerprint } from "./sources";
import { stripUnusedHelpers } from "./strip";

/** The settings of a script that runs on the computer that runs Pulumi. */
export interface LocalStepArgs {
  /** The script's path, relative to `components/`. Paths in `cli/` and `lab/` are relative to the repository root. */
  script: string;
  /**
   * The script's arguments when the resource is created. If unset, the script runs only on deletion. Keep them short
   * and free of secrets, because previews and error messages show them.
   */
  args?: string[];
  /**
   * The script's arguments when the resource is deleted. Pulumi then runs the script and the input that are stored in
   * the state. If unset, nothing runs on deletion.
   */
  delete?: pulumi.Input<string[]>;
  /** The script's input files, by name. This is the only place for secrets. */
  input: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** The machines on which the script runs steps. They receive the script archive. */
  machines?: MachineArgs[];
  /** The time limit for the script, in seconds. */
  deadline: number;
  /**
   * Set this if the Pulumi program reads the script's stdout. It hides stdout from the log. To also encrypt stdout in
   * the state, set `additionalSecretOutputs`.
   */
  reads?: boolean;
  /** If one of these values changes, Pulumi replaces the Command: it runs `delete`, and then `create` again. */
  replaceOn?: pulumi.Input<string>[];
}

/**
 * Runs a script on the computer that runs Pulumi, as a `command.local.Command`. Windows has no bash, and is rejected.
 */
export function localStep(name: string, args: LocalStepArgs, opts: pulumi.CustomResourceOptions): local.Command {
  if (process.platform === "win32")
    throw userError(`"${name}" needs bash and ssh on this computer; on Windows, run Pulumi in WSL`);
  const { script, deadline, machines } = args;
  const sources = stripUnusedHelpers(shellSources(script));
  const label = `# ${script} ${sourcesFingerprint(sources)}`;
  const command = (words: string[]) => ["bash -s --", ...words.map(quote), label].join(" ");
  const transformations = [...(opts.transformations ?? []), onlyUsed];
  const inputs: local.CommandArgs = {
    create: args.args ? command(args.args) : "true # until it is deleted",
    delete: args.delete && pulumi.output(args.delete).apply(command),
    stdin: pulumi.secret(pulumi.output(args.input).apply((input) => renderStep({ script, sources, input, deadline }))),
    triggers: args.replaceOn,
    logging: args.reads ? local.Logging.Stderr : undefined,
    addPreviousOutputInEnv: false,
  };
  const deletes = args.delete !== undefined;
  // Use deleteBeforeReplace only if there is a delete command. The option also deletes everything that depends on
  // this Command's output, such as a Kubernetes provider that uses a kubeconfig, and all resources of that provider.
  const options = { deleteBeforeReplace: deletes, ...opts, hideDiffs: ["stdin"], transformations };
  const create = (all: pulumi.CustomResourceOptions): local.Command => new local.Command(name, inputs, all);
  return machines ? withArchive({ name, machines, deletes }, options, create) : create(options);
}
