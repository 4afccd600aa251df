import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import type { Command } from "../command";
import { clusterOfStack, clusterOptions } from "../stack";
import { chosen } from "./faults";
import { picture } from "./picture";
import { drillReport, faultReport, inSeconds, table, triedNone } from "./report";
import { type Run, runDrill } from "./run";

const usage = `usage: kubeadm-ha drill --break-this-cluster [--only NAME[,NAME…]] [--seconds N] [--picture FILE]
                        [--output text|json] [--stack STACK] [--cluster NAME]

Has machines and programs of a cluster fail, one after the other, under ten reads and ten writes a second, and says what
clients saw of it. Each fault ends by itself; the next one waits until the cluster is whole.

  --break-this-cluster  says that this may happen to this cluster; without it nothing is done
  --only NAME[,NAME…]   some faults, by the names below
  --seconds N           how long a fault lasts; 20 by default
  --picture FILE        where to draw what happened, as SVG
  --output json         one object, as docs/reliability.md has it
  --stack STACK         the stack; by default the one that is selected
  --cluster NAME        the cluster, where the stack has several

${chosen()
  .map(({ name, what }) => `  ${name.padEnd(22)}${what}\n`)
  .join("")}
Exit status: 0 where all was as promised, 1 where something was not, 2 where nothing could be tried.
`;

/** Each takes a minute, and an interrupted drill prints no table: what is known is said at once. */
function progress(run: Run): void {
  const { what, leftOut, reads, writes } = faultReport(run);
  const found = reads && writes && `no answer for ${inSeconds(reads.gap)} to reads, ${inSeconds(writes.gap)} to writes`;
  process.stderr.write(`${what}: ${found ?? `left out: ${leftOut}`}\n`);
}

/** Tries what becomes of a cluster when something in it fails. */
export const drill: Command = {
  summary: "have machines fail, and say what clients see of it",
  usage,
  async run(args) {
    const text = { type: "string" } as const;
    const { values } = parseArgs({
      args,
      options: {
        "break-this-cluster": { type: "boolean" },
        only: text,
        seconds: { ...text, default: "20" },
        picture: text,
        output: { ...text, default: "text" },
        ...clusterOptions,
      },
    });
    const { output, seconds } = values;
    const faults = chosen(values.only);
    if (!/^\d+$/.test(seconds) || Number(seconds) < 5 || Number(seconds) > 600)
      throw new Error(`--seconds is "${seconds}"; expected: 5 to 600`);
    if (output !== "text" && output !== "json") throw new Error(`--output is "${output}"; expected: text or json`);
    const cluster = await clusterOfStack(values);
    if (!values["break-this-cluster"])
      throw new Error(
        `a drill has machines of ${cluster.name} fail, one after the other; --break-this-cluster says that they may`,
      );
    const runs = await runDrill({ cluster, faults, seconds: Number(seconds), tell: progress });
    if (values.picture !== undefined) writeFileSync(values.picture, picture(runs));
    const found = drillReport(cluster.name, runs);
    process.stdout.write(output === "json" ? `${JSON.stringify(found, null, 2)}\n` : table(found));
    if (triedNone(found)) return 2;
    return found.kept ? 0 : 1;
  },
};
