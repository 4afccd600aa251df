import { RunError } from "@pulumi/pulumi";
import { type Problem, problemText } from "./problems";

/** Pulumi reports each error object once, and many resources can find the same problem. */
const errorsByMessage = new Map<string, Error>();

/** Returns an error that Pulumi shows once, without a prefix or a stack trace. */
export function userError(message: string): Error {
  const error = errorsByMessage.get(message) ?? new RunError(message);
  errorsByMessage.set(message, error);
  // Pulumi formats the trace even though it is not shown. On Node 20, that takes a minute and all available memory:
  // https://github.com/nodejs/node/issues/64011
  error.stack = "";
  // The SDK prepends `error serializing property "…":` to the message for every input that waits for the error.
  return Object.defineProperty(error, "message", { get: () => message, set: () => {} });
}

/**
 * Throws one error that lists all problems, if there are any. `title` names the component. Without `title`, the message
 * refers to the stack configuration.
 */
export function refuseProblems(problems: Problem[], title?: string): void {
  if (problems.length > 0) throw userError(problemText(problems, title));
}
