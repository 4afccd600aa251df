import { parseArgs } from "node:util";
import { type Command, isJson } from "../command";
import { clusterOptions } from "../stack";

const usage = `usage: kubeadm-ha check [--stack STACK] [--cluster NAME] [--output text|json]

Checks whether a stack's machines are suitable for the cluster, and reports every problem with its fix. The machines are
checked in parallel and are not changed. An error would make 'pulumi up' fail; a warning would not.

Static machines are read from the stack configuration, so you can check them before the first 'pulumi up'. Other
machines, and those of your own Pulumi program, are read from the stack's state.

  --stack STACK     the stack (default: the selected stack)
  --cluster NAME    the cluster, if the stack has several
  --output FORMAT   text or json (default: text)

Exit status: 0 if no error was found, 1 if a machine has an error, 2 if the command failed.
`;

export const check: Command = {
  summary: "check whether the machines are suitable, without changing them",
  usage,
  async run(args) {
    const { values } = parseArgs({ args, options: { ...clusterOptions, output: { type: "string", short: "o" } } });
    const json = isJson(values.output);
    // These modules load the Pulumi SDK, which would slow down the start of every other command.
    const { targetOfStack } = await import("./target.js");
    const { checkMachines, reportText } = await import("./report.js");
    const report = await checkMachines(await targetOfStack(values));
    process.stdout.write(json ? `${JSON.stringify(report, undefined, 2)}\n` : reportText(report));
    return report.ok ? 0 : 1;
  },
};
