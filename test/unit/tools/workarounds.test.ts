import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../support/place";

test("the program exits when Pulumi stops reading its standard error", async () => {
  // This program imitates the Pulumi SDK, which logs an uncaught error to standard error if it cannot reach Pulumi.
  const program = `process.on("uncaughtException", (error) => console.error(error.message));
    require(${JSON.stringify(join(root, "tools/build/workarounds.js"))}).exitWithPulumi();
    setInterval(() => console.error("still here"), 10);`;
  const child = spawn(process.execPath, ["-e", program], { stdio: ["ignore", "ignore", "pipe"] });
  await once(child.stderr, "data");
  child.stderr.destroy();
  const deadline = setTimeout(() => child.kill("SIGKILL"), 20_000);
  const [status] = await once(child, "exit");
  clearTimeout(deadline);
  expect(status).toBe(1);
});
