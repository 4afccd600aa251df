// The entry point that Pulumi runs for a stack. It rebuilds dist/ if a source has changed, and then runs index.ts.

const { build } = require("./compile");
const { exitWithPulumi, fixSdkPathsInTraces } = require("./workarounds");

exitWithPulumi();
build();
fixSdkPathsInTraces();
module.exports = require("../../dist/index.js");
