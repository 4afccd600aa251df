import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { sshKey } from "../fixtures";
import { root } from "../place";
import { output, Running } from "../process";
import { Consumer, provideYamlHost } from "./consumer";

/**
 * Previews examples/yaml with the component package in `folder`, and returns the change summary. The lab's Pulumi
 * language host for Node may be too old to start a package. This function therefore starts the package itself: it runs
 * `npm install` in `folder`, and then the plugin runner of the Pulumi SDK in `project`.
 */
export async function plannedBy(
  folder: string,
  project: string,
  env: NodeJS.ProcessEnv,
  node = process.execPath,
): Promise<unknown> {
  await provideYamlHost();
  await output(["npm", "install", "--prefer-offline", "--no-audit", "--no-fund", "--loglevel=error"], {
    cwd: folder,
    deadline: 600,
  });
  expect(existsSync(join(folder, "node_modules"))).toBe(true);
  const runner = join(project, "node_modules/@pulumi/pulumi/cmd/run-plugin");
  // The last argument is a dummy address of the Pulumi engine. The plugin does not use it during startup.
  const host = new Running([node, runner, folder, "127.0.0.1:9"], { cwd: folder, deadline: 120 });
  try {
    const port = await vi.waitFor(
      () => {
        expect(host.output).toMatch(/^\d+\n/);
        return Number.parseInt(host.output, 10);
      },
      { timeout: 60_000, interval: 100 },
    );
    const program = new Consumer("yaml-folder", { ...env, PULUMI_DEBUG_PROVIDERS: `kubeadm-ha:${port}` });
    try {
      const yaml = readFileSync(join(root, "examples/yaml/Pulumi.yaml"), "utf8");
      program.write("Pulumi.yaml", yaml.replace(/^plugins:\n( .*\n)+/m, ""));
      await program.stack("prod");
      await program.secret("sshPrivateKey", sshKey);
      return JSON.parse(await program.does("preview", "--json")).changeSummary;
    } finally {
      program.end();
    }
  } finally {
    host.crash();
    await host.ended;
  }
}
