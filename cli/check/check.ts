import { checkMachines, reportText } from "../lib/check/report";
import { type Target, targetOfStack } from "../lib/check/target";
import type { FlagValues } from "../lib/command";
import { clusterFlags, isJson } from "../lib/flags";
import { machineFlags } from "../lib/login/flags";
import { printJson } from "../lib/output";
import type { check } from "./command";
import { targetOfFlags } from "./listed-machines";

type Flags = FlagValues<typeof check.flags>;

export async function runCheck(flags: Flags): Promise<number> {
  const json = isJson(flags);
  const report = await checkMachines(await readTarget(flags));
  if (json) printJson(report);
  else process.stdout.write(reportText(report));
  return report.ok ? 0 : 1;
}

function readTarget(flags: Flags): Promise<Target> {
  const unused = Object.keys(flags.ssh ? clusterFlags : machineFlags).find((name) => name in flags);
  if (unused !== undefined)
    throw new Error(
      `--${unused} ${flags.ssh ? "cannot be used with" : "needs"} --ssh; check either a stack or a list of machines`,
    );
  return flags.ssh ? targetOfFlags(flags) : targetOfStack(flags);
}
