import { shellSources } from "../../../components/remote/sources";

/** Extracts the source of one bash function from a script, or from a library that the script loads. */
export function own(script: string, name: string, library = script): string {
  return new RegExp(`^${name}\\(\\) \\{\\n[\\s\\S]*?^\\}`, "m").exec(shellSources(script)[library])?.[0] ?? "";
}
