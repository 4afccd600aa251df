import { shellSources } from "../../../components/remote/sources";

/** A function of a step, without the step, or of a library that the step loads. */
export function own(script: string, name: string, library = script): string {
  return new RegExp(`^${name}\\(\\) \\{\\n[\\s\\S]*?^\\}`, "m").exec(shellSources(script)[library])?.[0] ?? "";
}
