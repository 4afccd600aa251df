import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs, type SshProxyArgs } from "../machines/machine";
import { secretFingerprint } from "../util/fingerprint";
import { memoize } from "../util/memoize";
import { sshPort } from "../util/ports";
import { plainSshKey } from "../util/private-key";
import { commandLine, renderStep } from "./render";
import { forwardWarnings } from "./reports";
import { warnOfRsaHostKeys } from "./rsa-host-key";
import { shellSources, sourcesFingerprint } from "./sources";
import { type StepKind, stepKinds, stepName } from "./step-kinds";

/** A step on one machine. It uses one SSH connection. */
export interface RunOnArgs {
  machine: MachineArgs;
  /** The script's arguments. Keep them short and free of secrets, because previews and error messages show them. */
  args: string[];
  /**
   * The script's input files, by name. Only root can read them. This is the only place for secrets. The files `name`
   * and `instance-id` are added automatically.
   */
  input: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** More input files, for checks that matter only on a new machine. Changing them does not rerun the step. */
  untracked?: pulumi.Input<Record<string, string>>;
  /** The time limit for the whole step, in seconds. */
  deadline: number;
  /** Hides standard output from the log, because the program reads it as a secret. */
  reads?: boolean;
  /**
   * Replaces the default triggers, which are the arguments, the input and the machine's instance ID. The step then runs
   * again only if one of these values changes.
   */
  replaceOn?: pulumi.Input<string>[];
  /** Triggers in addition to the default triggers. */
  also?: pulumi.Input<string>[];
}

/**
 * Runs a step on one machine. `component` is the name of the component that the step belongs to.
 *
 * A step is rerun by replacing it, because an update would use the ignored script and connection from the state. The
 * new resource is created first: deleting the old one first would also replace everything that uses its outputs.
 *
 * Previews and errors show the command line, so it is short and has no secrets. The script and its input are sent on
 * standard input. Environment variables cannot be used, because sshd rejects them by default.
 */
export function runOn(kind: StepKind, component: string, args: RunOnArgs, opts: pulumi.CustomResourceOptions): Step {
  const { id, script } = stepKinds[kind];
  const sources = shellSources(script);
  const { user = "root" } = args.machine.ssh;
  const line = (user: string): string =>
    commandLine(user, args.deadline, [script, ...args.args], sourcesFingerprint(sources));
  const instanceId = instanceOf(args.machine);
  const command = new remote.Command(
    stepName(kind, component, args.machine.name),
    {
      connection: connectionOf(args.machine),
      create: typeof user === "string" ? line(user) : pulumi.output(user).apply(line),
      // Marking the values as secret before rendering, instead of afterwards, creates one Output less per step.
      stdin: pulumi
        .secret([args.input, args.untracked, instanceId] as const)
        .apply(([files, untracked, instanceId]) => {
          const input = { ...files, ...untracked, name: `${args.machine.name}\n`, "instance-id": `${instanceId}\n` };
          return renderStep({ script, sources, input, deadline: args.deadline, remote: { id, instanceId } });
        }),
      triggers: args.replaceOn ?? [
        args.args.join(" "),
        instanceId,
        pulumi.unsecret(pulumi.output(args.input)).apply(fingerprints),
        ...(args.also ?? []),
      ],
      // By default the provider logs both streams while the step runs, even if the outputs are secrets.
      logging: args.reads ? remote.Logging.Stderr : undefined,
      addPreviousOutputInEnv: false,
    },
    {
      ...opts,
      additionalSecretOutputs: ["stdout", "stderr"],
      // The script and its input form one secret string, so its diff is useless. `create` has the readable part.
      hideDiffs: ["stdin"],
      // A new SSH key or an edited script must not rerun the step on existing machines.
      ignoreChanges: ["connection", "create", "stdin"],
      transformations: [onlyUsed],
    },
  );
  return forwardWarnings(command);
}

/** One fingerprint per file, so that a preview shows which input file changes. */
function fingerprints(input: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(input).map(([path, text]) => [path, secretFingerprint(text)]));
}

/** The resource of a step, with the standard output of its script. */
export type Step = pulumi.CustomResource & Pick<remote.Command, "stdout">;

/** A step's standard output, starting at `beginning`. A login shell may print other text first (`~/.bashrc`). */
export function printed({ stdout }: Pick<Step, "stdout">, beginning: string): pulumi.Output<string> {
  return stdout.apply((text) => text.slice(Math.max(0, text.indexOf(beginning))));
}

/**
 * Omits the properties of a Command that a step does not set. The SDK creates several Outputs for each property, and a
 * stack with hundreds of machines has thousands of steps.
 */
export const onlyUsed: pulumi.ResourceTransformation = ({ props, opts }) => ({
  props: Object.fromEntries(Object.entries(props).filter(([key, value]) => value !== undefined || key === "stdout")),
  opts,
});

/** The command provider's connection settings for a machine, shared by all of its steps. */
export const connectionOf = memoize((machine: MachineArgs) => {
  warnOfRsaHostKeys(machine);
  const { proxy, dialErrorLimit, ...login } = machine.ssh;
  return pulumi.secret({
    ...hopOf({ host: machine.address, ...login }, dialErrorLimit),
    proxy: proxy && hopOf(proxy, dialErrorLimit),
  });
});

/**
 * The resource options for a step inside a component. The step repeats the component's `dependsOn`, because Pulumi
 * records it only for the component itself, and a destroy follows the recorded dependencies.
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

/** Machines that share a private key Output also share the converted Output, which keeps large stacks fast. */
function plainKeyOf({ privateKey }: Pick<SshProxyArgs, "privateKey">): pulumi.Input<string> {
  return typeof privateKey === "string" ? plainSshKey(privateKey) : deferredPlainKey(privateKey);
}

const deferredPlainKey = memoize((key: Exclude<pulumi.Input<string>, string>) => pulumi.output(key).apply(plainSshKey));

/** Fails if the host key resolves to an empty value, because the provider would then accept any host key. */
function hostKeyOf(hostKey: pulumi.Input<string>): pulumi.Input<string> {
  return typeof hostKey === "string" ? hostKey : deferredHostKey(hostKey);
}

const deferredHostKey = memoize((hostKey: Exclude<pulumi.Input<string>, string>) =>
  pulumi.output(hostKey).apply((line) => {
    if (!line) throw new pulumi.RunError("a machine has no hostKey, so SSH cannot verify it; no connection was opened");
    return line;
  }),
);

/** The connection settings for one SSH server: the machine or its bastion. */
function hopOf({ host, port, user, hostKey, ...key }: SshProxyArgs, dialErrorLimit?: number) {
  return {
    host,
    port: port ?? sshPort,
    user: user ?? "root",
    privateKey: plainKeyOf(key),
    privateKeyPassword: key.privateKeyPassphrase,
    hostKey: hostKeyOf(hostKey),
    dialErrorLimit,
  };
}
