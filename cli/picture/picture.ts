import type { FlagValues } from "../lib/command";
import { type Preview, previewIn } from "../lib/preview/preview";
import { toPreview } from "../lib/preview/state";
import { chooseCluster } from "../lib/stack/stack";
import { readStackState } from "../lib/stack-state";
import type { picture } from "./command";
import { drawing } from "./drawing";
import { findClusters } from "./drawn";

type Flags = FlagValues<typeof picture.flags>;

export async function drawPicture(flags: Flags, [file]: string[]): Promise<number> {
  const { stack, cluster } = flags;
  if (file !== undefined && stack !== undefined)
    throw new Error("--stack cannot be used with a preview, because the preview already belongs to a stack");
  const shown = file === undefined ? toPreview(await readStackState(stack)) : requireComplete(await previewIn(file));
  const clusters = findClusters(shown);
  if (clusters.length === 0) throw new Error("there is no KubeadmCluster to draw");
  process.stdout.write(drawing(chooseCluster(clusters, cluster)));
  return 0;
}

/** Rejects a preview that omits unchanged resources, because the picture would lack the unchanged machines. */
function requireComplete(preview: Preview): Preview {
  if (preview.leftOut === 0) return preview;
  throw new Error(
    `the preview omits ${preview.leftOut} unchanged resources, which the picture needs; ` +
      "expected: the output of 'pulumi preview --json --show-sames'",
  );
}
