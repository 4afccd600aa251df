import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../support/place";

test("a program ends with its engine, which alone reads what it says", async () => {
  // As the SDK has it: an error is told to the engine, and where that is gone on standard error.
  const program = `process.on("uncaughtException", (error) => console.error(error.message));
    require(${JSON.stringify(join(root, "tools/build/workarounds.js"))}).exitWithPulumi();
    setInterval(() => console.error("still here"), 10);`;
  const child = spawn(process.execPath, ["-e", program], { stdio: ["ignore", "ignore", "pipe"] });
  await once(child.stderr, "data");
  child.stderr.destroy();
  const late = setTimeout(() => child.kill("SIGKILL"), 20_000);
  const [status] = await once(child, "exit");
  clearTimeout(late);
  expect(status).toBe(1);
});
