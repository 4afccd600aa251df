// Lets Node's `require`, which bypasses vitest, load TypeScript files. ts-node would also replace vitest's stack trace
// formatter with a slower one for all later tests, and the Pulumi SDK formats a stack trace for every promise.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(__filename);

require.extensions[".ts"] = (module, fileName) => {
  const compilerOptions = { target: "es2022", module: "commonjs", esModuleInterop: true };
  const source = readFileSync(fileName, "utf8");
  module._compile(require("typescript").transpileModule(source, { fileName, compilerOptions }).outputText, fileName);
};
