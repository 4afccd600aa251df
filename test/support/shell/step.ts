import { renderStep } from "../../../components/remote/render";
import { shellSources } from "../../../components/remote/sources";

/** Returns the text that Pulumi would send to `bash -s` on a machine, so that a test can run one script directly. */
export function stepText(script: string, input: Record<string, string>): string {
  const remote = { id: script.replace(/\.sh$/, ""), instanceId: "a machine" };
  return renderStep({ script, sources: shellSources(script), input, deadline: 600, remote });
}
