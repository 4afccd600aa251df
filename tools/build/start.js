// What Pulumi runs for a stack: index.ts, compiled first if a source has changed.

const { build } = require("./compile");
const { exitWithPulumi, fixSdkPathsInTraces } = require("./workarounds");

exitWithPulumi();
build();
fixSdkPathsInTraces();
module.exports = require("../../dist/index.js");
