// Workarounds for upstream bugs. Only the stack program uses them; they are not published.

/**
 * If Pulumi is killed, the SDK logs the broken pipe to that same pipe, and loops forever at full CPU:
 * https://github.com/pulumi/pulumi/issues/1465, https://github.com/pulumi/pulumi-awsx/issues/1113
 */
exports.exitWithPulumi = () => {
  for (const stream of [process.stdout, process.stderr]) stream.once("error", () => process.exit(1));
};

/**
 * The SDK's source maps name files such as `node_modules/@pulumi/resource.ts`. Coloring such a stack trace takes
 * Node 20 a minute and all of its memory: https://github.com/nodejs/node/issues/64011
 */
exports.fixSdkPathsInTraces = () => {
  const { prepareStackTrace } = Error;
  if (!prepareStackTrace) return;
  Error.prepareStackTrace = (error, frames) =>
    `${prepareStackTrace(error, frames)}`.replace(/(node_modules\/@pulumi)(?=\/[^/\n]+$)/gm, "$1/pulumi");
};
