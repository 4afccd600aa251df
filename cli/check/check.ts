import { parseArgs } from "node:util";
import { machineOptions } from "../init/init";
import type { Target } from "../lib/check/target";
import { type Command, isJson } from "../lib/command";
import type { MachineFlags } from "../lib/login/flags";
import { type ClusterChoice, clusterOptions } from "../lib/stack/stack";

const usage = `usage: kubeadm-ha check [--stack STACK] [--cluster NAME] [--output text|json]
       kubeadm-ha check --ssh [USER@]HOST[:PORT],… --virtual-ip ADDRESS [FLAG…] [--output text|json]

Checks whether a stack's machines are suitable for the cluster, and reports every problem with its fix. The machines are
checked in parallel and are not changed. An error would make 'pulumi up' fail; a warning would not.

Static machines are read from the stack configuration, so you can check them before the first 'pulumi up'. Other
machines, and those of your own Pulumi program, are read from the stack's state. To check them before the first
'pulumi up', list them with --ssh.

  --stack STACK     the stack (default: the selected stack)
  --cluster NAME    the cluster, if the stack has several
  --ssh LIST        check these control-plane nodes instead of a stack
  --settings FILE   with --ssh: a YAML file with keys of 'cluster', such as install.mode (default: the defaults of
                    KubeadmCluster)
  --output FORMAT   text or json (default: text)

With --ssh, these flags work as in 'kubeadm-ha init --help': --virtual-ip, --workers, --load-balancers, --etcd,
--bastion, --identity, --passphrase-file, --known-hosts, --accept-new-host-keys and --kubernetes-version.

Exit status: 0 if no error was found, 1 if a machine has an error, 2 if the command failed, or if a login with --ssh did.
`;

const options = { ...clusterOptions, ...machineOptions, output: { type: "string", short: "o" } } as const;

export const check: Command = {
  summary: "check whether the machines are suitable, without changing them",
  usage,
  async run(args) {
    const { values } = parseArgs({ args, options });
    const json = isJson(values.output);
    const target = await readTarget(values);
    const { checkMachines, reportText } = await import("../lib/check/report.js");
    const report = await checkMachines(target);
    process.stdout.write(json ? `${JSON.stringify(report, undefined, 2)}\n` : reportText(report));
    return report.ok ? 0 : 1;
  },
};

// The imports are dynamic because they load the Pulumi SDK, which would slow down the start of every other command.
async function readTarget(flags: ClusterChoice & MachineFlags): Promise<Target> {
  const unused = Object.keys(flags.ssh ? clusterOptions : machineOptions).find((name) => name in flags);
  if (unused !== undefined)
    throw new Error(
      `--${unused} ${flags.ssh ? "cannot be used with" : "needs"} --ssh; check either a stack or a list of machines`,
    );
  if (flags.ssh) return (await import("./listed-machines.js")).targetOfFlags(flags);
  return (await import("../lib/check/target.js")).targetOfStack(flags);
}
