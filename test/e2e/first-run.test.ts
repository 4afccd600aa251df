import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { labInstall } from "../../lab/machines/facts";
import { type Any, Lab } from "../support/cluster/lab";
import { oldBundle, oldFlannel } from "../support/cluster/old-bundle";
import { flannelImage, root } from "../support/place";
import { output } from "../support/process";
import { readyNodes } from "./cluster/kubernetes";
import { firewallCommands, refusedUp } from "./first-run/refusal";
import { Mirror } from "./packages/mirror";
import { provideMachines } from "./static-up/machines";

// Creates one cluster on the machines of a typical new user: nothing is installed, firewalls are on, and the public
// addresses use NAT. The first offline bundle that the test supplies contains an outdated flannel image.

const lab = new Lab("first-run");
const publicAddresses: Record<string, string> = {};
let bundle: Awaited<ReturnType<typeof oldBundle>>;
let worker: Any;
let gateway: string;

/** Gives a machine a public address through NAT. The address is not on any of the machine's interfaces. */
async function translate({ name, address }: Any): Promise<void> {
  publicAddresses[name] = address.replace(/\d+$/, (host: string) => `2${host}`);
  await lab.on(name, `iptables -t nat -A PREROUTING -d ${publicAddresses[name]} -j DNAT --to-destination ${address}`);
  // This route needs no cleanup. The kernel removes it when the lab's bridge is deleted.
  await output(["ip", "route", "replace", publicAddresses[name], "via", address]);
}

async function installFirewalls(): Promise<void> {
  const proxy = new Mirror("", { manifests: new Map(), blob: () => "" });
  const port = await proxy.start();
  const install = (machine: string, name: string, start: string) =>
    lab.on(
      machine,
      `export http_proxy=http://${gateway}:${port} DEBIAN_FRONTEND=noninteractive
       apt-get -q update; apt-get -q -y --no-install-recommends install ${name}; ${start}`,
      { deadline: 300 },
    );
  const ufw = "ufw allow 22/tcp; ufw --force enable";
  await Promise.all([
    install("cp-2", "firewalld", "systemctl restart firewalld"),
    install("cp-3", "ufw", ufw),
    install("lb-1", "ufw", ufw),
  ]).finally(() => proxy.stop());
}

function editFirst(change: object): void {
  const [first, ...rest] = lab.configured.controlPlanes;
  lab.configure({ machines: { controlPlanes: [{ ...first, ...change }, ...rest] } });
}

const flannelImages = async () =>
  (await lab.get("pods", "-n", "kube-flannel", "-l", "app=flannel")).items.map(
    ({ spec }: Any) => spec.containers[0].image,
  );

beforeAll(async () => {
  await lab.begin();
  gateway = lab.gateway;
  const place = lab.another("worker-1", 31);
  worker = await (await provideMachines(lab, []))(place);
  bundle = await oldBundle(lab.facts, oldFlannel);
  await installFirewalls();
  for (const machine of [lab.configured.controlPlanes[0], lab.configured.loadBalancers[0]]) await translate(machine);
});
afterAll(async () => {
  await lab.end();
  if (bundle) rmSync(bundle.path, { recursive: true });
});

/**
 * Runs `pulumi up` and fixes the reported problems, until it succeeds. Pulumi stops at the first failure, so the order
 * of the problems varies. Returns the errors of the failed runs and the output of the last run.
 */
async function followInstructions(privateAddress: string): Promise<{ errors: string; created: string }> {
  let errors = "";
  for (let problems = 5; problems >= 0; problems--) {
    const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
    if (status === 0) return { errors, created: output };
    errors += output.slice(output.indexOf("Diagnostics:"));
    if (output.includes("set 'privateAddress' of cp-1")) editFirst({ privateAddress });
    if (output.includes("set install.mode")) lab.configure({ cluster: { install: bundle.install } });
    for (const machine of lab.machines) await lab.on(machine, firewallCommands(output, machine).join("\n"));
  }
  throw new Error(`up still fails after each problem was fixed:\n${errors}`);
}

describe("cluster creation", () => {
  let errors: string;
  let created: string;
  let privateAddress: string;
  beforeAll(async () => {
    privateAddress = lab.configured.controlPlanes[0].address;
    editFirst({ address: publicAddresses["cp-1"] });
    lab.configure({ cluster: { install: { mode: "preinstalled", swapInContainers: true } } });
    // From outside, the load balancer is reachable only at its public address.
    const direct = `-s ${gateway} -p tcp --dport 6443 -m conntrack ! --ctstate DNAT`;
    await lab.on("lb-1", `iptables -I INPUT ${direct} -j REJECT`);
    ({ errors, created } = await followInstructions(privateAddress));
    await lab.up("--expect-no-changes");
  });

  test("fails for a NAT address, and names the privateAddress setting", () => {
    expect(errors).toContain(`cp-1 has the address ${publicAddresses["cp-1"]}; its addresses are: ${privateAddress}`);
    expect(errors).toContain("set 'privateAddress' of cp-1");
  });

  const ports = ["6443/tcp", "2379/tcp", "2380/tcp", "10250/tcp", "8472/udp"];
  test.each([
    [
      "cp-2",
      [
        ...ports.map((port) => `firewall-cmd --permanent --zone=public --add-port=${port}`),
        "firewall-cmd --permanent --zone=trusted --add-source=10.244.0.0/16",
        "firewall-cmd --reload",
      ],
    ],
    ["cp-3", ports.map((port) => `ufw allow ${port}`)],
    ["lb-1", ["ufw allow 6443/tcp"]],
  ])("fails for the firewall on %s, and lists the commands to run", (machine, commands) => {
    expect(firewallCommands(errors, machine), errors).toEqual(commands);
  });

  test("fails for missing software, and names the install mode that installs it", () => {
    expect(errors).toMatch(/error: not installed on cp-.*\n.*\n.*to do: set install\.mode: packages/);
  });

  test("pod traffic and DNS work through both firewalls", () => {
    expect(created).toContain("pod traffic and cluster DNS work on 3 nodes");
  });

  test("warns that the kubeconfig does not work, and setting kubeconfigEndpoint fixes it", async () => {
    expect(created).toMatch(/warning: the exported kubeconfig does not work .*ECONNREFUSED.*kubeconfigEndpoint/);
    await expect(readyNodes(lab)).rejects.toThrow("refused");
    lab.configure({ cluster: { kubeconfigEndpoint: publicAddresses["lb-1"] } });
    expect(await lab.up()).not.toContain("kubeconfig does not work");
    expect(await readyNodes(lab)).toEqual(lab.controlPlanes);
  });

  test("uses the older flannel version from the bundle, with a warning", async () => {
    expect(created.slice(created.indexOf("Diagnostics:"))).toContain("warning: using flannel v0.26.7");
    expect(await flannelImages()).toEqual(Array(3).fill(oldFlannel));
  });
});

describe("a worker that drops VXLAN traffic joins in the same run as a new bundle", () => {
  const drop = "INPUT -p udp --dport 8472 -j DROP";

  test("the run fails, and names two nodes and the port", async () => {
    await lab.on("worker-1", `iptables -I ${drop}`);
    const workerPools = [{ name: "general", machines: [worker] }];
    lab.configure({ machines: { workerPools }, cluster: { install: labInstall(lab.facts) } });
    const failed = await refusedUp(lab);
    expect(failed).toMatch(/error: a pod on cp-3 cannot reach a pod on worker-1: .* timed out/);
    expect(failed).toContain("allow UDP port 8472 between cp-3 and worker-1");
  });

  test("the next run succeeds once the port is open, runs the default flannel, and leaves no test pod", async () => {
    await lab.on("worker-1", `iptables -D ${drop}`);
    expect(await lab.up()).toContain("pod traffic and cluster DNS work on 4 nodes");
    expect(await flannelImages()).toEqual(Array(4).fill(flannelImage));
  });
});

describe("firewalld on a node of the cluster", () => {
  const check = ["--replace", "**-network-check-verify"];

  test("fails the network check if it stops forwarding pod traffic", async () => {
    await lab.on("cp-2", "firewall-cmd --zone=trusted --remove-source=10.244.0.0/16");
    const failed = await refusedUp(lab, ...check);
    expect(failed).toMatch(/error: a pod on cp-1 cannot reach a pod on cp-2: .* rejected/);
    expect(failed).toContain("a host firewall on cp-1 or cp-2");
  });

  test("passes the preflight check with a service instead of ports, and a wider trusted CIDR", async () => {
    const libraries = readFileSync(join(root, "components/shell/host/firewall.sh"), "utf8");
    const passes = (permanent: string) =>
      lab.on(
        "cp-2",
        `${permanent}; firewall-cmd -q --reload; INPUT=/nowhere; fail() { echo "$1"; exit; }
         ${libraries}
         firewall_require "6443/tcp 2379/tcp" 10.244.0.0/16`,
      );
    const edit = (...changes: string[]) => changes.map((change) => `firewall-cmd -q --permanent ${change}`).join("; ");
    const closed = edit("--remove-port=6443/tcp", "--zone=trusted --remove-source=10.244.0.0/16");
    expect(await passes(closed)).toContain("blocks port 6443/tcp, pod traffic (10.244.0.0/16)");
    expect(await passes(edit("--add-service=kube-apiserver"))).toContain("blocks pod traffic");
    expect(await passes(edit("--zone=trusted --add-source=10.240.0.0/12"))).toBe("");
  });
});
