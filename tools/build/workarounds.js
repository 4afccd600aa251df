// Workarounds for upstream bugs. Only the stack program uses them; they are not published.

/**
 * Exits if stdout or stderr breaks, as when Pulumi is killed. The Pulumi SDK would otherwise log the error to the same
 * broken pipe, and loop forever at full CPU:
 * https://github.com/pulumi/pulumi/issues/1465, https://github.com/pulumi/pulumi-awsx/issues/1113
 */
exports.exitWithPulumi = () => {
  for (const stream of [process.stdout, process.stderr]) stream.once("error", () => process.exit(1));
};

/**
 * Corrects Pulumi SDK paths in stack traces. The SDK's source maps name files that do not exist, such as
 * `node_modules/@pulumi/resource.ts`. On Node 20, printing such a trace in color takes a minute and all available
 * memory: https://github.com/nodejs/node/issues/64011
 */
exports.fixSdkPathsInTraces = () => {
  const { prepareStackTrace } = Error;
  if (!prepareStackTrace) return;
  Error.prepareStackTrace = (error, frames) =>
    `${prepareStackTrace(error, frames)}`.replace(/(node_modules\/@pulumi)(?=\/[^/\n]+$)/gm, "$1/pulumi");
};
