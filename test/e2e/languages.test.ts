import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import releases from "../../components/kubeadm/versions/releases.json";
import { type Any, Lab } from "../support/cluster/lab";
import { labEnvironment, minor, root } from "../support/place";
import { output } from "../support/process";
import { Consumer, provideYamlHost, sdk } from "../support/pulumi/consumer";
import { exampleConfig } from "../support/pulumi/preview";
import { readyNodes } from "./cluster/kubernetes";
import { provideMachines } from "./static-up/machines";

const lab = new Lab("languages");
let project: Consumer;

beforeAll(async () => {
  await provideYamlHost();
  await lab.begin();
  project = new Consumer("languages", await labEnvironment(lab.stack));
  await project.install();
  const place = lab.another("worker-1", 31);
  const provided = await provideMachines(lab, []);
  const worker = await provided(place);
  const { controlPlanes, loadBalancers } = lab.configured;
  const { cluster, sshPrivateKey } = lab.config;
  const program = parse(readFileSync(join(root, "examples/yaml/Pulumi.yaml"), "utf8"));
  const machine = ({ name, address, hostKey }: Any) => ({
    name,
    address,
    ssh: { privateKey: `\${sshPrivateKey}`, hostKey },
  });
  Object.assign(program.resources.prod.properties, cluster, {
    controlPlanes: controlPlanes.map(machine),
    loadBalancers: loadBalancers.map(machine),
    workerPools: [{ name: "general", machines: [machine(worker)] }],
  });
  project.write("Pulumi.yaml", stringify(program));
  await project.stack("prod");
  await project.secret("sshPrivateKey", sshPrivateKey ?? "");
});
afterAll(async () => {
  project.end();
  await lab.end();
});

test("a YAML program creates a cluster, and the next preview shows no changes", async () => {
  await project.up();
  lab.trust(await project.does("stack", "output", "kubeconfig", "--show-secrets"));
  expect(await readyNodes(lab)).toEqual(["cp-1", "cp-2", "cp-3", "worker-1"]);
});

test("the state of the YAML program stores private keys and the kubeconfig as secrets", async () => {
  const state = await project.does("stack", "export");
  expect(state).not.toContain("PRIVATE KEY");
  expect(state).not.toContain("client-key-data");
});

test("a second project uses the kubeconfig to deploy an application with the Kubernetes provider", async () => {
  const plugin = (await output([join(root, "test/support/pulumi/kubernetes-plugin.sh")], { deadline: 3_000 })).trim();
  const application = project.beside("application", plugin);
  try {
    for (const file of ["index.ts", "Pulumi.yaml"]) application.copy(join(root, "examples/application", file), file);
    await application.installFrom("@pulumi/kubernetes@4.25.0", ["--ignore-scripts"], [sdk, "typescript@5.9.3"]);
    // Every node already has the pause image. Its container keeps running, but serves no requests.
    const image = `registry.k8s.io/pause:${(releases as Any)[minor].pause}`;
    const clusterStack = "organization/kubeadm-ha-yaml/prod";
    await application.stack("prod", { ...exampleConfig("application"), clusterStack, image });
    const planned = JSON.parse(await application.does("preview", "--json"));
    expect(planned.changeSummary).toMatchObject({ create: 6 });
    await application.up();
    const { items } = await lab.get("pods", "--all-namespaces", "-l", "app=web");
    expect(items.map(({ status }: Any) => status.phase)).toEqual(["Running", "Running"]);
    expect(await application.does("stack", "export")).not.toContain("client-key-data");
    await application.does("destroy", "--yes", "--skip-preview");
    const { items: left } = await lab.get("namespaces");
    expect(left.filter(({ metadata }: Any) => metadata.name.startsWith("web"))).toEqual([]);
  } finally {
    application.end();
  }
}, 6_000_000);
