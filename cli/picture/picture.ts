import { parseArgs } from "node:util";
import type { Command } from "../command";
import { type Preview, previewIn } from "../plan/preview";
import { chooseCluster, clusterOptions, stateOf } from "../stack";
import { drawing } from "./drawing";
import { clustersOf } from "./drawn";
import { readState } from "./state";

export const picture: Command = {
  summary: "draws a cluster as SVG: as it is, or what a preview would do to it",
  usage: `usage: kubeadm-ha picture [--stack STACK] [--cluster NAME] >cluster.svg
       pulumi preview --json --show-sames | kubeadm-ha picture [--cluster NAME] - >change.svg

Draws a cluster's machines, by what they are and in which zone, who talks to whom, and the voters of etcd. Of a preview,
which is read from a file or, for "-", from standard input, it also has what joins, leaves, is replaced and changes. It
asks no machine, and nothing secret is in it.

  --stack STACK    default: the one that is selected in this directory
  --cluster NAME   which one, where there are several

Exit status: 0; 2 where there is nothing to draw.
`,
  async run(args) {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: clusterOptions,
    });
    const { stack, cluster } = values;
    if (positionals.length > 1) throw new Error(`${positionals.length} files are named; expected: one at most`);
    const [file] = positionals;
    if (file !== undefined && stack !== undefined)
      throw new Error("--stack is for a stack as it is; a preview is of one already");
    const shown = file === undefined ? readState(await stateOf(stack)) : whole(await previewIn(file));
    const clusters = clustersOf(shown);
    if (clusters.length === 0) throw new Error("there is no KubeadmCluster to draw");
    process.stdout.write(drawing(chooseCluster(clusters, cluster)));
    return 0;
  },
};

/** A picture without the machines that do not change would be a wrong one. */
function whole(preview: Preview): Preview {
  if (preview.leftOut === 0) return preview;
  throw new Error(
    `the preview leaves out ${preview.leftOut} resources that do not change, and they belong to the picture; ` +
      "expected: what 'pulumi preview --json --show-sames' prints",
  );
}
