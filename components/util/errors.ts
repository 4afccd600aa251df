import { RunError } from "@pulumi/pulumi";
import { type Problem, problemText } from "./problems";

/**
 * An error that Pulumi shows without a stack trace. Pulumi would color the trace only to discard it, which takes
 * Node 20 a minute and all of its memory: https://github.com/nodejs/node/issues/64011
 */
export function userError(message: string): Error {
  return Object.assign(new RunError(message), { stack: "" });
}

/**
 * Throws one error that lists all problems, if there are any. `title` names the component. Without it, the message
 * refers to the stack configuration.
 */
export function refuseProblems(problems: Problem[], title?: string): void {
  if (problems.length > 0) throw userError(problemText(problems, title));
}
