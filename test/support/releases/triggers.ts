import { isDeepStrictEqual } from "node:util";
import type { Any } from "../model";
import type { Plan } from "../pulumi/plan";

/** Every trigger that differs between the state and the program. The preview needs `--show-secrets`. */
export function changedTriggers({ steps }: Plan): string[] {
  return steps
    .filter(({ op }) => ["same", "update", "replace", "delete"].includes(op))
    .flatMap(({ urn, oldState, newState }) => {
      const [before, after] = [oldState, newState].map((state) => (state?.inputs?.triggers ?? []) as Any[]);
      const differences = Array.from({ length: Math.max(before.length, after.length) }, (_, i) => {
        if (isDeepStrictEqual(before[i], after[i])) return [];
        return [before[i], after[i]].every(isFileList) ? changedFiles(before[i], after[i]) : [`trigger ${i}`];
      });
      return differences.flat().map((difference) => `${urn.split("::").pop()}: ${difference}`);
    })
    .sort();
}

/** Whether this entry of a Command's `triggers` is the object that maps each input file to its hash. */
function isFileList(trigger: unknown): boolean {
  return typeof trigger === "object" && trigger !== null;
}

function changedFiles(before: Record<string, string>, after: Record<string, string>): string[] {
  return Object.keys({ ...before, ...after })
    .filter((file) => before[file] !== after[file])
    .map((file) => `${!(file in before) ? "new file" : !(file in after) ? "removed file" : "content of"} ${file}`);
}
