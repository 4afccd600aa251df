import { stripVTControlCharacters } from "node:util";
import { PulumiError, pulumi, stackFlag, updateProgram } from "../pulumi";
import { type Preview, readErrors, readPreview } from "./preview";

/** Runs `pulumi preview`. Throws with Pulumi's errors if the preview fails. */
export async function runPreview(stack?: string, flags: string[] = []): Promise<Preview> {
  const args = ["preview", "--json", "--show-sames", ...stackFlag(stack)];
  try {
    return readPreview(await pulumi([...args, ...flags], { program: updateProgram() }));
  } catch (error) {
    // With --json, the errors of the program are part of the output.
    const errors = error instanceof PulumiError ? readErrors(error.readOutput()) : [];
    if (errors.length === 0) throw error;
    throw new Error(`the preview failed:\n${stripVTControlCharacters(errors.join("\n"))}`);
  }
}
