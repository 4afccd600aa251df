import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs, type SshProxyArgs } from "../machine-spec/machine";
import { userError } from "../util/errors";
import { secretFingerprint } from "../util/fingerprint";
import { memoize } from "../util/memoize";
import { sshPort } from "../util/ports";
import { plainSshKey } from "../util/private-key";
import type { InstalledScript } from "./archive";
import { withArchive } from "./archive-hook";
import { commandLine, renderStoredStep } from "./render";
import { forwardWarnings } from "./reports";
import { warnOfRsaHostKeys } from "./rsa-host-key";
import { shellSources, sourcesFingerprint } from "./sources";
import { type InputFiles, type ScriptKind, type StepKind, stepKinds, stepName } from "./step-kinds";
import type { ManagedMachine } from "./takeovers";

/** The input files of a kind of script, which may be Outputs. */
export type StepInput<Kind extends ScriptKind> = pulumi.Input<InputFiles<Kind, pulumi.Input<string>>>;

/** The settings of a script that runs on one machine, over one SSH connection. */
export interface RunOnArgs<Kind extends StepKind> {
  machine: ManagedMachine;
  /** The script's arguments. Keep them short and free of secrets, because previews and error messages show them. */
  args: string[];
  /**
   * The script's input files, by name. Only root can read them. This is the only place for secrets. The files `name`
   * and `instance-id` are added automatically.
   */
  input: StepInput<Kind>;
  /** More input files, for checks that matter only on a new machine. Changing them does not rerun the script. */
  untracked?: pulumi.Input<Record<string, string>>;
  /** Scripts that the step installs. It receives them as input files, and changing them does not rerun it. */
  installs?: InstalledScript[];
  /** The time limit for the script, in seconds. */
  deadline: number;
  /** Set this if the script prints a secret for the Pulumi program to read. It hides stdout from the log. */
  reads?: boolean;
  /**
   * Overrides the Command's `triggers`: the script runs again only if one of these values changes. By default, the
   * triggers are the script's arguments, its input files and the machine's instance ID.
   */
  replaceOn?: pulumi.Input<string>[];
  /** Values to add to the Command's default `triggers`. The script runs again when one of them changes. */
  also?: pulumi.Input<string>[];
  /** Text for the comment in the command line. A preview shows its old and new value, but a change reruns nothing. */
  comment?: Promise<string>;
}

/**
 * Runs a script on one machine, as a `remote.Command`. `component` is the prefix of the resource's name.
 *
 * The script is rerun by replacing the Command. An in-place update would use the old script and connection from the
 * state, because they are in `ignoreChanges`. The new resource is created first: deleting the old resource first would
 * also replace everything that uses its outputs.
 *
 * Previews and errors show the command line, so it is short and has no secrets. The input files are sent on
 * standard input. Environment variables cannot be used, because sshd rejects them by default.
 */
export function runOn<Kind extends StepKind>(
  kind: Kind,
  component: string,
  args: RunOnArgs<NoInfer<Kind>>,
  opts: pulumi.CustomResourceOptions,
): Step {
  const { id, script } = stepKinds[kind];
  const sources = shellSources(script);
  const { user = "root" } = args.machine.ssh;
  const line = (user: string, comment = ""): string =>
    commandLine(user, args.deadline, [script, ...args.args], `${sourcesFingerprint(sources)} ${comment}`.trim());
  const tracked: StepInput<never> = args.input;
  const instanceId = instanceOf(args.machine);
  const name = stepName(kind, component, args.machine.name);
  const inputs: remote.CommandArgs = {
    connection: buildConnection(args.machine),
    create:
      typeof user === "string" && args.comment === undefined
        ? line(user)
        : pulumi.all([user, args.comment]).apply((parts) => line(...parts)),
    // Calling `secret` before `apply`, instead of after it, saves one Output per Command in a large stack.
    stdin: pulumi.secret([tracked, args.untracked, instanceId] as const).apply(([files, untracked, instanceId]) => {
      const { deadline, installs } = args;
      const { takeovers } = args.machine;
      const input = { ...files, ...untracked, name: `${args.machine.name}\n`, "instance-id": `${instanceId}\n` };
      return renderStoredStep({ script, installs, input, deadline, remote: { id, instanceId }, takeovers });
    }),
    triggers: args.replaceOn ?? [
      args.args.join(" "),
      instanceId,
      pulumi.unsecret(pulumi.output(tracked)).apply(hashInputFiles),
      ...(args.also ?? []),
    ],
    // By default the command provider logs stdout and stderr while the script runs, even if they are secret outputs.
    logging: args.reads ? remote.Logging.Stderr : undefined,
    addPreviousOutputInEnv: false,
  };
  const options: pulumi.CustomResourceOptions = {
    ...opts,
    additionalSecretOutputs: ["stdout", "stderr"],
    // `stdin` is one secret string, so its diff shows nothing useful. `create` shows the script name and arguments.
    hideDiffs: ["stdin"],
    // A new SSH key or an edited script must not rerun the Command on existing machines.
    ignoreChanges: ["connection", "create", "stdin"],
    transformations: [onlyUsed],
  };
  const command = withArchive(
    { name, machines: [args.machine] },
    options,
    (all) => new remote.Command(name, inputs, all),
  );
  return forwardWarnings(command);
}

/** Hashes each input file separately, so that a preview shows which file changes. */
export function hashInputFiles(input: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(input).map(([path, text]) => [path, secretFingerprint(text)]));
}

/** A Command resource that runs a script, with the script's standard output. */
export type Step = pulumi.CustomResource & Pick<remote.Command, "stdout" | "triggers">;

/** Returns a Command's stdout from the text `beginning` onward, because `~/.bashrc` may print other text first. */
export function printed({ stdout }: Pick<Step, "stdout">, beginning: string): pulumi.Output<string> {
  return stdout.apply((text) => text.slice(Math.max(0, text.indexOf(beginning))));
}

/**
 * Omits the unset properties of a Command, for speed. The Pulumi SDK creates several Outputs for each property, and a
 * stack with hundreds of machines has thousands of Commands.
 */
export const onlyUsed: pulumi.ResourceTransformation = ({ props, opts }) => ({
  props: Object.fromEntries(Object.entries(props).filter(([key, value]) => value !== undefined || key === "stdout")),
  opts,
});

/** Returns the SSH `connection` input for a machine. All Commands on that machine share it. */
export const buildConnection = memoize((machine: MachineArgs) => {
  warnOfRsaHostKeys(machine);
  const { proxy, dialErrorLimit, ...login } = machine.ssh;
  return pulumi.secret({
    ...toConnectionHop({ host: machine.address, ...login }, dialErrorLimit),
    proxy: proxy && toConnectionHop(proxy, dialErrorLimit),
  });
});

/**
 * Returns the options for a child resource of a component. The child repeats the component's `dependsOn`, because
 * Pulumi stores that option only for the component itself, and a destroy follows the stored dependencies.
 */
export function childOptions(
  component: pulumi.ComponentResource,
  opts?: pulumi.ComponentResourceOptions,
): pulumi.CustomResourceOptions {
  return { parent: component, dependsOn: opts?.dependsOn };
}

/** Adds resources to the `dependsOn` of `opts`. */
export function withDependencies(
  opts: pulumi.CustomResourceOptions,
  ...more: pulumi.Input<pulumi.Resource>[]
): pulumi.CustomResourceOptions {
  return pulumi.mergeOptions(opts, { dependsOn: more });
}

/**
 * Normalizes an SSH private key. If the key is an Output, the result is cached for all machines that use the same key,
 * which keeps large stacks fast.
 */
function normalizeKey({ privateKey }: Pick<SshProxyArgs, "privateKey">): pulumi.Input<string> | undefined {
  // The provider then reads SSH_AUTH_SOCK itself. Setting `agentSocketPath` would store a temporary path in the state.
  if (privateKey === undefined) return undefined;
  return typeof privateKey === "string" ? plainSshKey(privateKey) : deferredPlainKey(privateKey);
}

const deferredPlainKey = memoize((key: Exclude<pulumi.Input<string>, string>) => pulumi.output(key).apply(plainSshKey));

/** Fails if the host key resolves to an empty value, because the provider would then accept any host key. */
function requireHostKey(hostKey: pulumi.Input<string>): pulumi.Input<string> {
  return typeof hostKey === "string" ? hostKey : deferredHostKey(hostKey);
}

const deferredHostKey = memoize((hostKey: Exclude<pulumi.Input<string>, string>) =>
  pulumi.output(hostKey).apply((line) => {
    if (!line) throw userError("a machine has no hostKey, so SSH cannot verify it; no connection was opened");
    return line;
  }),
);

/** The connection settings for one SSH server: the machine or its bastion. */
function toConnectionHop({ host, port, user, hostKey, ...key }: SshProxyArgs, dialErrorLimit?: number) {
  return {
    host,
    port: port ?? sshPort,
    user: user ?? "root",
    privateKey: normalizeKey(key),
    privateKeyPassword: key.privateKeyPassphrase,
    hostKey: requireHostKey(hostKey),
    dialErrorLimit,
  };
}
