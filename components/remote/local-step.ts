import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { userError } from "../util/errors";
import { quote } from "../util/shell-words";
import { renderStep } from "./render";
import { onlyUsed } from "./run-on";
import { shellSources, sourcesFingerprint } from "./sources";

/** One thing to be done on the machine that Pulumi runs on. */
export interface LocalStepArgs {
  /** The script's path, as sources.ts resolves it. */
  script: string;
  /**
   * The script's arguments: small and plain, since previews and error messages show them. Never a secret.
   * @default nothing is done until the resource is deleted
   */
  args?: string[];
  /**
   * The script's arguments when the resource is deleted. What runs then is what the state holds, script and input
   * included.
   * @default nothing is done
   */
  delete?: pulumi.Input<string[]>;
  /** Files for the script in its input directory, by name. Secrets go here, and nowhere else. */
  input: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** The step's one deadline in seconds. */
  deadline: number;
  /**
   * Whether what the script prints is for the program to read, and shown to nobody. It is a secret only if `opts` say
   * so.
   * @default false
   */
  reads?: boolean;
  /**
   * Values whose change replaces the step: it is deleted, and done again.
   * @default none
   */
  replaceOn?: pulumi.Input<string>[];
}

/** Runs a script on the machine that Pulumi runs on, by way of `command.local.Command`; on Windows that has no bash. */
export function localStep(name: string, args: LocalStepArgs, opts: pulumi.CustomResourceOptions): local.Command {
  if (process.platform === "win32")
    throw userError(`"${name}" runs here with bash and ssh; on Windows run Pulumi in WSL`);
  const { script, deadline } = args;
  const sources = shellSources(script);
  const label = `# ${script} ${sourcesFingerprint(sources)}`;
  const command = (words: string[]) => ["bash -s --", ...words.map(quote), label].join(" ");
  const transformations = [...(opts.transformations ?? []), onlyUsed];
  return new local.Command(
    name,
    {
      create: args.args ? command(args.args) : "true # until it is deleted",
      delete: args.delete && pulumi.output(args.delete).apply(command),
      stdin: pulumi.secret(
        pulumi.output(args.input).apply((input) => renderStep({ script, sources, input, deadline })),
      ),
      triggers: args.replaceOn,
      logging: args.reads ? local.Logging.Stderr : undefined,
      addPreviousOutputInEnv: false,
    },
    // Only where there is something to delete: whatever uses what such a step prints, as a provider does a kubeconfig,
    // would be deleted before it, with all that the provider has made.
    { deleteBeforeReplace: args.delete !== undefined, ...opts, hideDiffs: ["stdin"], transformations },
  );
}
