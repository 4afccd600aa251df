import { parseArgs } from "node:util";
import type { Command } from "../lib/command";
import { type Preview, previewIn } from "../lib/preview/preview";
import { readState } from "../lib/preview/state";
import { chooseCluster, clusterOptions, exportState } from "../lib/stack/stack";
import { drawing } from "./drawing";
import { findClusters } from "./drawn";

export const picture: Command = {
  summary: "draw a cluster, or the changes in a preview, as SVG",
  usage: `usage: kubeadm-ha picture [--stack STACK] [--cluster NAME] >cluster.svg
       pulumi preview --json --show-sames | kubeadm-ha picture [--cluster NAME] - >change.svg

Draws a cluster's machines with their roles and zones, the connections between them, and the number of etcd voters.
If you pass a preview file, or "-" for standard input, the picture also marks added, removed, replaced and updated
machines. The command does not connect to any machine, and the picture contains no secrets.

  --stack STACK    the stack (default: the stack selected in this directory)
  --cluster NAME   the cluster to draw, if there are several

Exit status: 0 on success, 2 on an error, such as when there is no cluster to draw.
`,
  async run(args) {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: clusterOptions,
    });
    const { stack, cluster } = values;
    if (positionals.length > 1) throw new Error(`${positionals.length} files were given; expected: at most one`);
    const [file] = positionals;
    if (file !== undefined && stack !== undefined)
      throw new Error("--stack cannot be used with a preview, because the preview already belongs to a stack");
    const shown = file === undefined ? readState(await exportState(stack)) : requireComplete(await previewIn(file));
    const clusters = findClusters(shown);
    if (clusters.length === 0) throw new Error("there is no KubeadmCluster to draw");
    process.stdout.write(drawing(chooseCluster(clusters, cluster)));
    return 0;
  },
};

/** Rejects a preview that omits unchanged resources, because the picture would lack the unchanged machines. */
function requireComplete(preview: Preview): Preview {
  if (preview.leftOut === 0) return preview;
  throw new Error(
    `the preview omits ${preview.leftOut} unchanged resources, which the picture needs; ` +
      "expected: the output of 'pulumi preview --json --show-sames'",
  );
}
