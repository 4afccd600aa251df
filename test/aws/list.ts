/**
 * Runs the stack program with Pulumi mocks, and writes its AWS resources and lookups to a JSON file. An external tool
 * can then create these resources in an AWS emulator.
 *
 *   node -r ts-node/register/transpile-only test/aws/list.ts [STACK-FILE [LIST-FILE]]
 *
 * LIST-FILE defaults to <stack>.json in the current directory. Without STACK-FILE, the script writes one file for each
 * AWS example in stacks/.
 */
import { readdirSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { recordAws, stackConfig } from "../support/pulumi/aws";

const root = join(__dirname, "../..");

async function list(file: string, target?: string): Promise<void> {
  const stack = basename(file).split(".")[1];
  const entries = await recordAws(runProgram, stackConfig(resolve(file)), stack);
  const resources = entries
    .filter(({ type }) => type.startsWith("aws:"))
    .map(({ type, name, inputs, dependsOn }) => ({
      type,
      name,
      inputs,
      dependsOn: dependsOn.filter((each) => each.startsWith("aws:")),
    }));
  const written = target ?? `${stack}.json`;
  writeFileSync(written, `${JSON.stringify({ resources }, null, 1)}\n`);
  console.log(`wrote ${resources.length} resources and lookups of stack ${stack} to ${written}`);
}

/** Clears the module cache first, so that no state carries over from the previous stack. */
function runProgram(): unknown {
  for (const path of Object.keys(require.cache))
    if (path.startsWith(root) && !path.includes("node_modules")) delete require.cache[path];
  return require("../../index")();
}

async function main([file, target]: string[]): Promise<void> {
  if (file !== undefined) return list(file, target);
  const stacks = join(root, "stacks");
  for (const example of readdirSync(stacks)
    .filter((name) => /^Pulumi\.aws.*\.example\.yaml$/.test(name))
    .sort())
    await list(join(stacks, example));
}

main(process.argv.slice(2)).catch((error) => {
  console.error(error);
  process.exit(1);
});
