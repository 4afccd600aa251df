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
  /** The machine. */
  machine: MachineArgs;
  /** The script's arguments: small and plain, since previews and error messages show them. Never a secret. */
  args: string[];
  /**
   * Files for the script in its input directory, by name, beside the machine's own name and instance-id; readable by
   * root only. Secrets go here, and nowhere else.
   */
  input: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * More input files, whose change does not repeat the step. They serve checks that matter only for a new machine.
   * @default none
   */
  untracked?: pulumi.Input<Record<string, string>>;
  /** The step's one deadline in seconds. */
  deadline: number;
  /**
   * Whether what the script prints is for the program to read; it is a secret then, and shown to nobody.
   * @default false
   */
  reads?: boolean;
  /**
   * Values whose change has it done again, and nothing else then.
   * @default all that is configured: the arguments, the input, and which machine it is
   */
  replaceOn?: pulumi.Input<string>[];
  /**
   * Values whose change has it done again besides.
   * @default none
   */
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
      // A secret before it is rendered, not after: every wrapping of an Output is one more to make.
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
      // Both streams would be shown while the step runs, however secret the output is.
      logging: args.reads ? remote.Logging.Stderr : undefined,
      addPreviousOutputInEnv: false,
    },
    {
      ...opts,
      additionalSecretOutputs: ["stdout", "stderr"],
      // Script and input are one secret text; `create` carries what a reader of a preview can use.
      hideDiffs: ["stdin"],
      // Another key for SSH, or another text of the script, is no reason to touch a machine that is done.
      ignoreChanges: ["connection", "create", "stdin"],
      transformations: [onlyUsed],
    },
  );
  return forwardWarnings(command);
}

/** What tells a reader of a preview which file of a step's input changes. */
function fingerprints(input: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(input).map(([path, text]) => [path, secretFingerprint(text)]));
}

/** A step as a resource: what waits for it, and what its script printed. */
export type Step = pulumi.CustomResource & Pick<remote.Command, "stdout">;

/** What a step printed from BEGINNING on: a login shell may say something to people before it (`~/.bashrc`). */
export function printed({ stdout }: Pick<Step, "stdout">, beginning: string): pulumi.Output<string> {
  return stdout.apply((text) => text.slice(Math.max(0, text.indexOf(beginning))));
}

/**
 * Leaves out the properties of a Command that a step does not set. The SDK makes several Outputs for each of them, and
 * there are thousands of steps where there are hundreds of machines.
 */
export const onlyUsed: pulumi.ResourceTransformation = ({ props, opts }) => ({
  props: Object.fromEntries(Object.entries(props).filter(([key, value]) => value !== undefined || key === "stdout")),
  opts,
});

/** How the provider reaches a machine, the same for all its steps. */
export const connectionOf = memoize((machine: MachineArgs) => {
  warnOfRsaHostKeys(machine);
  const { proxy, dialErrorLimit, ...login } = machine.ssh;
  return pulumi.secret({
    ...hopOf({ host: machine.address, ...login }, dialErrorLimit),
    proxy: proxy && hopOf(proxy, dialErrorLimit),
  });
});

/**
 * The options of a step inside a component. What the component waits for its steps wait for: `dependsOn` of a component
 * is recorded for the component alone, and a destroy goes by what is recorded.
 */
export function childOptions(
  component: pulumi.ComponentResource,
  opts?: pulumi.ComponentResourceOptions,
): pulumi.CustomResourceOptions {
  return { parent: component, dependsOn: opts?.dependsOn };
}

/** The same options for what waits for these, too. */
export function withDependencies(
  opts: pulumi.CustomResourceOptions,
  ...more: pulumi.Input<pulumi.Resource>[]
): pulumi.CustomResourceOptions {
  return pulumi.mergeOptions(opts, { dependsOn: more });
}

/** Of a key that is known later, the one Output is for all machines that accept it. */
function plainKeyOf({ privateKey }: Pick<SshProxyArgs, "privateKey">): pulumi.Input<string> {
  return typeof privateKey === "string" ? plainSshKey(privateKey) : plainLater(privateKey);
}

const plainLater = memoize((key: Exclude<pulumi.Input<string>, string>) => pulumi.output(key).apply(plainSshKey));

/** Where there is none after all, the provider would take whatever key it is shown. */
function hostKeyOf(hostKey: pulumi.Input<string>): pulumi.Input<string> {
  return typeof hostKey === "string" ? hostKey : neededLater(hostKey);
}

const neededLater = memoize((hostKey: Exclude<pulumi.Input<string>, string>) =>
  pulumi.output(hostKey).apply((line) => {
    if (!line)
      throw new pulumi.RunError("a machine has no hostKey, by which SSH would know it; nothing was sent there");
    return line;
  }),
);

/** One SSH server on the way, the machine's own among them. */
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
