import { mkdirSync } from "node:fs";
import { onTestFinished, vi } from "vitest";
import type { Sandbox } from "./shell/sandbox";

/**
 * Runs the rest of the test in an installed project in `home`, with the sandbox's programs first on the PATH.
 * Returns a function that gives the output so far, from stdout and stderr.
 */
export function enterProject(home: Sandbox): () => string {
  const start = process.cwd();
  onTestFinished(() => {
    process.chdir(start);
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  });
  home.write("project/Pulumi.yaml", "{ name: kubeadm-ha, stackConfigDir: stacks }");
  mkdirSync(`${home.there}/project/node_modules`);
  process.chdir(`${home.there}/project`);
  vi.stubEnv("PATH", `${home.there}/bin:${process.env.PATH}`);
  let printed = "";
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockImplementation((text) => {
      printed += text;
      return true;
    });
  return () => printed;
}
