import { parseArgs } from "node:util";
import type { Command } from "../command";
import { pageOf } from "./page";
import { type Plan, planOf } from "./plan-of";
import { previewIn } from "./preview";
import { markdown, table } from "./render";

const formats: Record<string, (plan: Plan) => string> = {
  markdown: (plan) => markdown(pageOf(plan)),
  table: (plan) => table(pageOf(plan)),
  json: (plan) => `${JSON.stringify(plan, null, 2)}\n`,
};

/** `kubeadm-ha plan` */
export const plan: Command = {
  summary: "say in plain words what a preview of Pulumi would do to clusters",
  usage: `usage: pulumi preview --json --show-sames | kubeadm-ha plan [--output FORMAT] [FILE]

Reads a preview from FILE, or from standard input, and says what would happen to each cluster, in which order, what
becomes of etcd's quorum and of the API meanwhile, and what is destroyed for good. Nothing secret is ever in it.

  -o, --output FORMAT   markdown, table or json; default: table on a terminal, else markdown

Without --show-sames a preview leaves out what does not change, and the plan how many voters etcd has.
Exit status: 0; 2 where this is no preview.
`,
  async run(args) {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: { output: { type: "string", short: "o" } },
    });
    const { output = process.stdout.isTTY ? "table" : "markdown" } = values;
    if (!Object.hasOwn(formats, output))
      throw new Error(`there is no format "${output}"; expected one of: ${Object.keys(formats).join(", ")}`);
    if (positionals.length > 1) throw new Error(`${positionals.length} files are named; expected: one at most`);
    const [file = "-"] = positionals;
    process.stdout.write(formats[output](planOf(await previewIn(file))));
    return 0;
  },
};
