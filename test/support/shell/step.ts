import { renderStep } from "../../../components/remote/render";
import { shellSources } from "../../../components/remote/sources";

/** The script that would be sent to `bash -s` on a machine, for tests that run a single step. */
export function stepText(script: string, input: Record<string, string>): string {
  const remote = { id: script.replace(/\.sh$/, ""), instanceId: "a machine" };
  return renderStep({ script, sources: shellSources(script), input, deadline: 600, remote });
}
