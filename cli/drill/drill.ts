import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { docs } from "../../components/util/manual";
import { type Command, isJson } from "../lib/command";
import { clusterOptions, readCluster } from "../lib/stack/stack";
import { chosen } from "./faults";
import { picture } from "./picture";
import { drillReport, faultReport, inSeconds, table, triedNone } from "./report";
import { type Run, runDrill } from "./run";

const usage = `usage: kubeadm-ha drill --break-this-cluster [--only NAME[,NAME…]] [--seconds N] [--picture FILE]
                        [--output text|json] [--stack STACK] [--cluster NAME]

Tests failover by injecting faults into a cluster's machines and processes, one at a time. During each fault, the drill
sends 10 reads and 10 writes per second to the API, and reports failed requests and the longest time without a response
(the gap). It also reports for how long a pod on a healthy node saw failures of DNS and of the 'kubernetes' Service.
Each fault ends automatically. The next fault starts only when the cluster is healthy again.

  --break-this-cluster  confirm that the drill may disrupt this cluster (required)
  --only NAME[,NAME…]   inject only these faults, from the list below
  --seconds N           the duration of each fault, from 5 to 600 (default: 20)
  --picture FILE        write a timeline of the results to FILE, as SVG
  --output json         print the report as one JSON object; see ${docs}/reference/cli.md
  --stack STACK         the stack (default: the selected stack)
  --cluster NAME        the cluster, if the stack has several

Faults:
${chosen()
  .map(({ name, what }) => `  ${name.padEnd(22)}${what}\n`)
  .join("")}
Exit status: 0 if all guarantees were met, 1 if a guarantee was not met, 2 on an error or if every fault was skipped.
`;

/**
 * Prints the result of one fault immediately. Each fault takes about a minute, and an interrupted drill never prints
 * the final table.
 */
function progress(run: Run): void {
  const { what, leftOut, reads, writes } = faultReport(run);
  const found =
    reads &&
    writes &&
    `longest time without a response: ${inSeconds(reads.gap)} for reads, ${inSeconds(writes.gap)} for writes`;
  process.stderr.write(`${what}: ${found ?? `skipped: ${leftOut}`}\n`);
}

export const drill: Command = {
  summary: "inject faults to test failover, and report the effect on API clients and pods",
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
    const json = isJson(output);
    const cluster = await readCluster(values);
    if (!values["break-this-cluster"])
      throw new Error(
        `a drill makes the machines of ${cluster.name} fail, one at a time; pass --break-this-cluster to confirm`,
      );
    const runs = await runDrill({ cluster, faults, seconds: Number(seconds), tell: progress });
    if (values.picture !== undefined) writeFileSync(values.picture, picture(runs));
    const found = drillReport(cluster.name, runs);
    process.stdout.write(json ? `${JSON.stringify(found, null, 2)}\n` : table(found));
    if (triedNone(found)) return 2;
    return found.kept ? 0 : 1;
  },
};
