import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { labEnvironment, root } from "../support/place";
import { output } from "../support/process";
import { Consumer, provideYamlHost } from "../support/pulumi/consumer";
import { expectReasonOnce } from "../support/pulumi/diagnostics";
import { libraryMachine, withSecrets } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests the change guards and the protection against unintended node removal from a YAML program. For languages other
// than TypeScript, the components run in the package's plugin.

const machines = new YesMachines();
const all = [];
const token = "token-that-nobody-may-read";
let project: Consumer;

/** Writes a YAML program whose control-plane nodes are on these hosts. */
function write(hosts: number[], each = (machine) => machine): void {
  const properties = {
    kubernetesVersion: "1.36.3",
    controlPlanes: hosts.map((host, i) => each({ ...all[host], name: `cp-${i + 1}` })),
    loadBalancers: [each(all[0])],
    apiServer: { extraEnvs: { TOKEN: { secret: token } } },
  };
  const program = {
    name: "yaml",
    runtime: "yaml",
    plugins: { providers: [{ name: "kubeadm-ha", path: join(root, "dist/plugin") }] },
    resources: { prod: { type: "kubeadm-ha:index:KubeadmCluster", properties } },
  };
  project.write("Pulumi.yaml", stringify(JSON.parse(JSON.stringify(program).replaceAll('"secret":', '"fn::secret":'))));
}

beforeAll(async () => {
  await provideYamlHost();
  await output([process.execPath, "tools/build/compile.js", "--package"], { cwd: root, deadline: 300 });
  const key = newSshKey();
  for (let i = 0; i < 6; i++) all.push(libraryMachine(await machines.start(`host-${i}`, 130 + i), key.private));
  project = new Consumer("yaml", await labEnvironment("yaml"));
  write([1, 2, 3]);
  await project.stack("test");
  await project.up();
});
afterAll(() => {
  project?.end();
  machines.stop();
});

test("a secret option stays out of the state", async () => {
  const state = await project.does("stack", "export");
  expect(state).toContain('"TOKEN"');
  expect(state).not.toContain(token);
});

test("a preview and an update refuse to replace two of three control-plane nodes", async () => {
  write([1, 4, 5]);
  machines.forget();
  for (const command of [["preview"], ["up", "--yes", "--skip-preview"]]) {
    const ended = await project.pulumi(...command);
    expect(ended.output).toMatch(/controlPlanes: .*keeps 1 of the 3 /);
    // Pulumi names the component before every error of a plugin.
    const component = "kubeadm-ha:index:KubeadmCluster resource 'prod' has a problem";
    expectReasonOnce(ended, `${component}: KubeadmCluster "prod" has 1 problem`);
    expect(ended.stdout.split("Diagnostics:")[1].match(/keeps 1 of the 3/g)).toHaveLength(1);
  }
  expect(machines.scripts).toEqual([]);
});

test("no machine is removed when addresses and instance IDs become secrets", async () => {
  write([1, 2, 3], withSecrets);
  machines.forget();
  expect(await project.does("up", "--yes", "--skip-preview")).toContain("cp-1 is still in the configuration");
  expect(machines.scripts.filter((script) => /leave|teardown/.test(script))).toEqual([]);
});
