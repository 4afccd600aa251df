import { RunError } from "@pulumi/pulumi";
import { type Problem, problemText } from "./problems";

/**
 * Returns an error that Pulumi shows without a stack trace. The trace is emptied, because Pulumi formats it even though
 * it is not shown. On Node 20, that takes a minute and all available memory:
 * https://github.com/nodejs/node/issues/64011
 */
export function userError(message: string): Error {
  return Object.assign(new RunError(message), { stack: "" });
}

/**
 * Throws one error that lists all problems, if there are any. `title` names the component. Without `title`, the message
 * refers to the stack configuration.
 */
export function refuseProblems(problems: Problem[], title?: string): void {
  if (problems.length > 0) throw userError(problemText(problems, title));
}
