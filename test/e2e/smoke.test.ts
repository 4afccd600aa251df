import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { mountsOf } from "../support/cluster/container";
import { Lab } from "../support/cluster/lab";
import { root } from "../support/place";
import { output, poll } from "../support/process";
import { isDone } from "./cluster/again";
import { savesEtcd } from "./cluster/backup";
import { deployEcho, type EchoPod } from "./cluster/echo";
import { restart, survivesItsFirst } from "./cluster/failure";
import { isWhole } from "./cluster/kubernetes";
import { carriesPods } from "./cluster/network";

// The only cluster in `make test`: three control-plane nodes, a load balancer and a worker, from creation to destroy.
// The control-plane nodes run Debian 13, and the other machines run Debian 12.
vi.setConfig({ testTimeout: 420_000, hookTimeout: 420_000 });

const lab = new Lab("smoke");
let created: string;

beforeAll(async () => {
  await lab.begin();
  lab.workers.push("worker-1");
  const controlPlanes = lab.configured.controlPlanes.map((machine) => ({ ...machine, image: "debian-13" }));
  const workerPools = [{ name: "general", machines: [lab.another("worker-1", 31)] }];
  lab.configure({ machines: { controlPlanes, workerPools } });
  created = await lab.up();
});
afterAll(() => lab.end());

describe("after creation", () => {
  isWhole(lab);
  isDone(lab);

  test("the run verified the network on every node, and printed no warnings", () => {
    expect(created).toContain("pod traffic and cluster DNS work on 4 nodes");
    expect(created).not.toContain("warning: ");
  });

  test("on a terminal, plan runs the preview itself", async () => {
    const options = { cwd: root, env: { ...process.env, STACK: lab.stack }, deadline: 120 };
    const shown = await output(
      ["script", "--quiet", "--return", "--command", "lab/kubeadm-ha plan", "/dev/null"],
      options,
    );
    expect(shown).toContain("Nothing changes.");
  });

  test("the lab's gateway has a MAC address that does not disappear with a machine", async () => {
    const [{ lladdr }] = JSON.parse(await lab.on("lb-1", `ip -json neighbour show ${lab.gateway}`));
    expect(await output(["ip", "link", "show", "type", "bridge"])).toContain(lladdr);
    expect(await output(["ip", "link", "show", "type", "veth"])).not.toContain(lladdr);
  });

  test("neither the output nor the state shows a private key", async () => {
    expect(created).not.toContain("PRIVATE KEY");
    expect((await lab.pulumi("stack", "export")).stdout).not.toContain("PRIVATE KEY");
  });
});

describe("pod traffic and DNS", () => {
  let pods: EchoPod[];
  beforeAll(async () => {
    pods = await deployEcho(lab);
  });
  carriesPods(lab, () => pods);

  test("flannel started once on every node, although its iptables is a wrapper that rewrites links", async () => {
    const { items } = await lab.get("pods", "-n", "kube-flannel", "-l", "app=flannel");
    expect(items.map(({ status }) => status.containerStatuses[0].restartCount)).toEqual([0, 0, 0, 0]);
    const inFlannel = ["-n", "kube-flannel", "exec", "daemonset/flannel", "--", "sh", "-c"];
    const links = await lab.kubectl([
      ...inFlannel,
      "test -x /usr/sbin/iptables-wrapper && readlink /usr/sbin/iptables",
    ]);
    expect(links).toMatch(/xtables-(nft|legacy)-multi/);
    expect(await lab.on("worker-1", "iptables -t nat -S FLANNEL-POSTRTG")).toContain("MASQUERADE");
  });
});

test("the API accepts writes while a control-plane node is down, and the node recovers", async () => {
  await lab.kubectl(["create", "configmap", "before"]);
  await lab.kill("cp-2");
  const during = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "during" } });
  await poll("a write to succeed", 60, () =>
    lab.kubectl(["--request-timeout=10s", "apply", "-f", "-"], { input: during }),
  );
  await restart(lab, "cp-2");
  expect((await lab.get("configmap", "before", "during")).items).toHaveLength(2);
});

survivesItsFirst(lab);

describe("backup", () => savesEtcd(lab));

test("destroy leaves no containers, volumes, networks or mounts", async () => {
  const mounts = await mountsOf((...args) => lab.engine(...args), lab.stack);
  await lab.saveLogs();
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
  expect(await lab.remains(mounts)).toEqual([]);
});
