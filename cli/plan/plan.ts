import { parseArgs } from "node:util";
import type { Command } from "../lib/command";
import { previewIn } from "../lib/preview/preview";
import { buildPlan, type Plan } from "./build-plan";
import { buildPage } from "./page";
import { markdown, table } from "./render";

const formats: Record<string, (plan: Plan) => string> = {
  markdown: (plan) => markdown(buildPage(plan)),
  table: (plan) => table(buildPage(plan)),
  json: (plan) => `${JSON.stringify(plan, null, 2)}\n`,
};

export const plan: Command = {
  summary: "explain what a Pulumi preview would do to each cluster",
  usage: `usage: pulumi preview --json --show-sames | kubeadm-ha plan [--output FORMAT] [FILE]

Reads a Pulumi preview from FILE or from standard input. For each cluster, prints the actions in order, their effect on
etcd quorum and API availability, and what is permanently destroyed. The plan never contains secrets.

  -o, --output FORMAT   markdown, table or json (default: table on a terminal, otherwise markdown)

Without --show-sames, the preview omits unchanged resources, and the plan cannot count the etcd members.
Exit status: 0 on success, 2 if the arguments are invalid or the input is not a Pulumi preview.
`,
  async run(args) {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: { output: { type: "string", short: "o" } },
    });
    const { output = process.stdout.isTTY ? "table" : "markdown" } = values;
    if (!Object.hasOwn(formats, output))
      throw new Error(`unknown output format "${output}"; expected one of: ${Object.keys(formats).join(", ")}`);
    if (positionals.length > 1) throw new Error(`${positionals.length} files were given; expected: at most one`);
    const [file = "-"] = positionals;
    process.stdout.write(formats[output](buildPlan(await previewIn(file))));
    return 0;
  },
};
