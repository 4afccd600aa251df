import http from "node:http";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { command, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { output, poll } from "../support/process";
import { Page } from "./platform/page";

// Follows examples/platform/README.md. Traefik runs on the control-plane nodes, and the application on the worker.

const lab = new Lab("platform", "lab-three");
const page = new Page(lab);
const worker = "worker-1";
let network: string;
let greeting: string;

/** Sends one request to the Gateway, on a new connection. */
function request(): Promise<string> {
  const headers = { host: "hello.example.com" };
  const options = { host: `${network}200`, headers, agent: false, signal: AbortSignal.timeout(1000) };
  return new Promise((resolve, reject) => {
    http.get(options, (response) => text(response).then(resolve, reject)).once("error", reject);
  });
}

const answers = (deadline: number) =>
  poll("the application's page", deadline, async () => expect(await request()).toBe(greeting));

const findAnnouncer = async (): Promise<string> => {
  const { items } = await lab.get("servicel2statuses", "--all-namespaces");
  expect(items).toHaveLength(1);
  return items[0].status.node;
};

const hasMetrics = () =>
  poll("the metrics of every node", 180, async () => {
    const lines = await lab.kubectl(["top", "nodes", "--no-headers"]);
    expect(lines.match(/^\S+(?= +\d+m )/gm)).toEqual(lab.machines);
  });

beforeAll(async () => {
  await page.begin();
  await lab.begin();
  network = lab.gateway.replace(/1$/, "");
  lab.workers.push(worker);
  lab.configure({
    machines: { workerPools: [{ name: "general", machines: [lab.another(worker, 21)] }] },
    cluster: { security: { podSecurity: { enforce: "baseline" } } },
  });
  await lab.up();
  await page.provideSubstitutes();
}, 5_400_000);
afterAll(() => lab.end().finally(() => page.end()));

test("the preview warns of an address range that is in use", async () => {
  page.paste(`${network}10-${network}11`);
  const { output: printed } = await lab.pulumi("preview");
  expect(printed).toMatch(/cluster\.addons\[2\]: .* IPAddressPool default overlaps with the API's virtual IP, cp-1\./);
});

test("one update installs the four products, and the next update changes nothing", async () => {
  page.paste(`${network}200-${network}219`);
  await lab.kubectl(["cordon", worker]);
  expect(await lab.up()).not.toContain("IPAddressPool default overlaps");
  await lab.kubectl(["uncordon", worker]);
  await lab.up("--expect-no-changes");
  await isHealthy(lab);
});

test("the application answers through the Gateway, and its pod has metrics", async () => {
  await lab.kubectl(["cordon", ...lab.controlPlanes]);
  const printed = await page.deploy();
  await lab.kubectl(["uncordon", ...lab.controlPlanes]);
  expect(printed).toMatch(/^hello-\S+ +\d+m +\d+Mi/m);
  [greeting] = /Hello from a volume that hello-\S+ wrote to\n$/.exec(printed);
});

test("metrics-server verifies the certificates of all kubelets", async () => {
  const { spec } = await lab.get("deployment/metrics-server", "--namespace=kube-system");
  expect(`${spec.template.spec.containers[0].args}`).not.toContain("insecure");
  await hasMetrics();
});

test("NetworkPolicy and the Pod Security level are enforced", async () => {
  const { items } = await lab.get("pods", "--selector=app=hello");
  await expect(lab.on("cp-1", `curl -sS --max-time 3 ${items[0].status.podIP}:8080`)).rejects.toThrow("curl: (");
  const privileged = ["run", "privileged", "--image=busybox", "--privileged", "--dry-run=server"];
  await expect(lab.kubectl(privileged)).rejects.toThrow('violates PodSecurity "baseline');
});

test("the data survives a restart of the pod", async () => {
  await lab.kubectl(["delete", "pods", "--selector=app=hello"]);
  await answers(90);
  expect(greeting).not.toContain((await lab.get("pods", "--selector=app=hello")).items[0].metadata.name);
});

test("the preview of the worker's removal names the volume", async () => {
  const undo = lab.configure({ machines: { workerPools: [] } });
  const { output: printed } = await lab.pulumi("preview").finally(undo);
  expect(printed).toContain("default/hello");
});

test("a different node takes over the address of a node that loses power", async () => {
  const announcer = await findAnnouncer();
  await answers(10);
  const successes: { sent: number; received: number }[] = [];
  const client = setInterval(() => {
    const sent = Date.now();
    const record = (answer: string) => answer === greeting && successes.push({ sent, received: Date.now() });
    request().then(record, () => {});
  }, 100);
  onTestFinished(() => clearInterval(client));
  await poll("the client's first answer", 10, () => expect(successes).not.toEqual([]));
  await lab.kill(announcer);
  const lost = Date.now();
  await poll(`${announcer} to be NotReady`, 120, async () => {
    const { status } = await lab.get(`node/${announcer}`);
    expect(status.conditions).toContainEqual(expect.objectContaining({ type: "Ready", status: "Unknown" }));
  });
  clearInterval(client);
  // Requests succeed again before Kubernetes notices the failure, and removes the node's endpoints.
  expect(successes.filter(({ sent }) => sent > lost)).not.toEqual([]);
  const gap = Math.max(...successes.slice(1).map(({ received }, i) => received - successes[i].received));
  console.log(`the longest gap after the power loss of ${announcer}: ${gap / 1000} s`);
  expect((await command(lab, "status")).output).toContain(announcer);

  await lab.engine("start", lab.container(announcer));
  await isHealthy(lab, 300);
  await answers(60);
});

test("the application returns with its data after a reboot of its node", async () => {
  await succeeds(lab, "reboot", worker, "--yes");
  await answers(60);
});

test("the application answers again after the restore of a backup", async () => {
  await succeeds(lab, "backup");
  await lab.kubectl(["delete", "deployment/hello", "httproute/hello"]);
  await lab.kubectl(["delete", "--namespace=metallb-system", "l2advertisement/default"]);
  await poll("the application to stop", 60, async () => expect(await request().catch(String)).not.toBe(greeting));
  await succeeds(lab, "restore", "cp-1", "--yes");
  await answers(240);
  await lab.get("--namespace=metallb-system", "l2advertisement/default");
  // The client may still have the node's MAC address from before the restore.
  await output(["ip", "neighbour", "flush", "to", `${network}200`]);
  await answers(60);
  await hasMetrics();
  await isHealthy(lab, 240);
  await lab.up("--expect-no-changes");
});
