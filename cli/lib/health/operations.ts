import { docs } from "../../../components/util/manual";
import type { Facts, MachineFacts } from "./facts";
import type { Found } from "./finding";

export function isRestoring({ operations }: MachineFacts): boolean {
  return operations.some(({ name }) => name === "restore");
}

/** Reports each unfinished operation with the command that resumes it. */
export function operationFindings({ api }: Facts, { operations }: MachineFacts): Found[] {
  return operations.map(({ name, fix }): Found => {
    const found = `a ${name} is in progress or was interrupted`;
    const resume = `if it is not running, ${fix}`;
    if (name !== "restore") return [name === "rollout" ? "rollout-unfinished" : "operation-unfinished", found, resume];
    const replace =
      `replace this machine (see ${docs}/nodes.md); the other nodes are running again, so a second restore would lose ` +
      "their recent writes";
    // A restore starts the controller managers last. If they have a leader, the restore finished on the other nodes.
    return ["restore-interrupted", found, api.leaders["controller-manager"] === undefined ? resume : replace];
  });
}
