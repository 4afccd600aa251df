import type { FlagValues } from "../lib/command";
import { outputFormat } from "../lib/flags";
import { printJson, say } from "../lib/output";
import { type Preview, previewIn } from "../lib/preview/preview";
import { runPreview } from "../lib/preview/run-preview";
import { buildPlan } from "./build-plan";
import type { plan } from "./command";
import { buildPage } from "./page";
import { markdown, table } from "./render";

export async function showPlan(flags: FlagValues<typeof plan.flags>, [file]: string[]): Promise<number> {
  const format = outputFormat(flags) ?? (process.stdout.isTTY ? "table" : "markdown");
  const built = buildPlan(await getPreview(file, flags.stack));
  if (format === "json") printJson(built);
  else if (format === "table") process.stdout.write(table(buildPage(built), process.stdout.columns || undefined));
  else process.stdout.write(markdown(buildPage(built)));
  return 0;
}

function getPreview(file?: string, stack?: string): Promise<Preview> {
  if (file === undefined && (stack !== undefined || process.stdin.isTTY)) {
    say("Previewing the update.");
    return runPreview(stack);
  }
  if (stack !== undefined)
    throw new Error("--stack cannot be used with a preview, because the preview already belongs to a stack");
  return previewIn(file ?? "-");
}
