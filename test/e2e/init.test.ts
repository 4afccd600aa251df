import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { labOptions } from "../../lab/machines/facts";
import { type Any, Lab } from "../support/cluster/lab";
import { kubernetes, labEnvironment, root } from "../support/place";
import { output, poll, run } from "../support/process";
import { newSshKey } from "../support/ssh-key";
import { deployEcho } from "./cluster/echo";
import { virtualIp } from "./colocated/virtual-ip";
import { readImages } from "./packages/images";
import { Mirror } from "./packages/mirror";
import { installBy, makeRepositories } from "./packages/repository";
import { provideMachines } from "./static-up/machines";

// Follows docs/getting-started.md from an empty folder. A --settings file points the machines at local repositories,
// and has the options that containers need.

const lab = new Lab("init", "lab-three");
const folder = () => mkdtempSync(join(tmpdir(), "init-"));
const [home, project, repositories] = [folder(), folder(), folder()];
let env: NodeJS.ProcessEnv;
let mirror: Mirror;
let spare: Any;
let proxy: string;

const inProject = (...command: string[]) => output(command, { cwd: project, env, deadline: 900 });
const installed = (...args: string[]) => run(["npx", "--no-install", "kubeadm-ha", ...args], { cwd: project, env });
const up = (...args: string[]) => inProject("pulumi", "up", "--yes", "--skip-preview", ...args);
const configIn = (cwd: string, stack = "prod") =>
  parse(readFileSync(join(cwd, `stacks/Pulumi.${stack}.yaml`), "utf8")).config;

function knownHosts(machines: Any[]): void {
  writeFileSync(join(home, "known_hosts"), machines.map(({ address, hostKey }) => `${address} ${hostKey}\n`).join(""));
}

function init(cwd: string, ...flags: string[]) {
  const ssh = `admin@${lab.configured.controlPlanes.map(({ address }) => address)}`;
  const files = [`--identity=${home}/key`, `--known-hosts=${home}/known_hosts`, `--settings=${home}/settings.yaml`];
  const args = ["init", "--ssh", ssh, "--virtual-ip", virtualIp(lab), ...files, ...flags];
  return run([join(root, "dist/cli/main.js"), ...args], { cwd, env, deadline: 120 });
}

async function problems(): Promise<Any[]> {
  const { status, stdout, output } = await installed("check", "--output", "json");
  expect(status, output).toBe(1);
  // The speed and the free space of the test machine's disk vary.
  return JSON.parse(stdout).problems.filter(({ check }) => check !== "fsync" && check !== "disk");
}

beforeAll(async () => {
  await lab.begin();
  const { path } = lab.facts.bundle;
  const { fingerprint } = await makeRepositories(repositories, { [kubernetes]: path });
  mirror = new Mirror(repositories, await readImages(repositories, path));
  proxy = `http://${lab.gateway}:${await mirror.start()}`;
  const { mode, containerd, ...install } = installBy(proxy, fingerprint, lab.configured.subnet);
  writeFileSync(join(home, "settings.yaml"), stringify({ install, ...labOptions(lab.facts) }));
  const place = lab.another("spare", 31);
  spare = await (await provideMachines(lab, lab.controlPlanes))(place);
  // All lab machines start with the machine ID that D-Bus stored in their image.
  for (const node of lab.controlPlanes)
    await lab.on(node, "systemd-id128 new >/etc/machine-id; systemctl restart systemd-journald");
  await lab.on("cp-3", "apt-get -qy purge haproxy keepalived socat");
  writeFileSync(join(home, "key"), lab.config.sshPrivateKey ?? "");
  env = { ...(await labEnvironment(lab.stack)), PULUMI_BACKEND_URL: `file://${home}`, PULUMI_STACK: undefined };
});
afterAll(async () => {
  await lab.end();
  await mirror?.stop();
});

describe("init", () => {
  test("shows the fingerprint of an unknown host, and writes nothing without a terminal or the flag", async () => {
    const [first, ...others] = lab.configured.controlPlanes;
    knownHosts(others);
    const { status, output: text } = await init(project);
    const [, fingerprint] = (await output(["ssh-keygen", "-lf", "-"], { input: first.hostKey })).split(" ");
    expect(status, text).toBe(2);
    expect(text).toContain(`${first.address}  ssh-ed25519 ${fingerprint}`);
    expect(text).toContain("--accept-new-host-keys");
    expect(readdirSync(project)).toEqual([]);
  });

  test("refuses a changed host key even with the flag", async () => {
    const [{ address }] = lab.configured.controlPlanes;
    knownHosts([{ address, hostKey: newSshKey().public }]);
    const { status, output } = await init(project, "--accept-new-host-keys");
    expect(status, output).toBe(2);
    expect(output).toContain(`${address}: Host key verification failed`);
    expect(readdirSync(project)).toEqual([]);
  });

  test("reads new host keys through a bastion, lists workers, and reports a virtual IP that is in use", async () => {
    knownHosts([]);
    const other = folder();
    const taken = spare.address.replace(/\d+$/, "1");
    const flags = [`--bastion=root@${spare.address}`, `--workers=root@${spare.address}`, `--virtual-ip=${taken}`];
    const { status, output } = await init(other, "--accept-new-host-keys", "--stack=other", ...flags);
    expect(status, output).toBe(1);
    expect(output).toContain(`the virtual IP ${taken} is already in use`);
    expect(configIn(other, "other")["kubeadm-ha:machines"]).toMatchObject({
      ssh: { user: "admin", proxy: { host: spare.address, user: "root", hostKey: spare.hostKey } },
      controlPlanes: lab.configured.controlPlanes.map(({ user, ...machine }) => machine),
      workerPools: [{ machines: [{ ...spare, user: "root" }] }],
    });
  });

  test("leaves no file behind if Pulumi cannot create the stack", async () => {
    knownHosts(lab.configured.controlPlanes);
    const { status, output } = await init(project, "--stack=other");
    expect({ status, output }).toEqual({ status: 2, output: expect.stringContaining("already exists") });
    expect(readdirSync(project)).toEqual([]);
  });

  test("writes a project with an encrypted SSH key, and changes no machine", async () => {
    await lab.on("cp-1", "touch /run/before-init");
    const { status, output } = await init(project);
    console.log(output);
    expect(status, output).toBe(0);
    expect(configIn(project)).toMatchObject({
      "kubeadm-ha:cluster": { install: { mode: "packages", containerd: "docker" }, schedulable: true, backup: {} },
      "kubeadm-ha:sshPrivateKey": { secure: expect.any(String) },
    });
    expect(await lab.on("cp-1", "find /etc /usr /var/lib /var/tmp -xdev -type f -newer /run/before-init")).toBe("");
    expect(await lab.on("cp-1", "ls /var/lib /var/log")).not.toContain("kubeadm-ha");
    await inProject("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline");
  });

  test("does not overwrite the stack configuration", async () => {
    const before = configIn(project);
    expect(await init(project)).toMatchObject({ status: 2, output: expect.stringContaining("already exists") });
    expect(configIn(project)).toEqual(before);
  });
});

describe("check", () => {
  test("reports the problems of all machines at once, and `up` fails with the same message", async () => {
    const id = await lab.on("cp-3", "cat /etc/machine-id");
    await lab.on("cp-1", "systemd-run --unit=intruder socat TCP-LISTEN:10250,fork,reuseaddr /dev/null");
    await lab.on("cp-2", "iptables -A INPUT -p tcp --dport 2380 -j DROP; ip route add 10.244.7.0/24 dev eth0");
    await lab.on("cp-3", "cat >/etc/machine-id", { input: await lab.on("cp-1", "cat /etc/machine-id") });
    const found = await problems();
    expect(found.map(({ machine, check, severity }) => `${machine} ${check} ${severity}`)).toEqual([
      ...["cp-1 ports error", "cp-1 reachability error", "cp-2 cidrs error"],
      ...["cp-3 machine-id warning", "cp-3 reachability error"],
    ]);
    expect(found[1].found).toContain("cp-2:2380");
    await lab.on("cp-2", "iptables -F INPUT; ip route del 10.244.7.0/24");
    await lab.on("cp-3", "cat >/etc/machine-id", { input: id });
    await expect(up()).rejects.toThrow(found[0].found);
    await lab.on("cp-1", "systemctl stop intruder");
  });

  test("reports a frozen machine and a user without sudo", async () => {
    await lab.engine("pause", lab.container("cp-2"));
    await lab.on("cp-3", "mv /etc/sudoers.d/admin /root");
    const found = await problems().finally(() => lab.engine("unpause", lab.container("cp-2")));
    await lab.on("cp-3", "mv /root/admin /etc/sudoers.d");
    expect(found.map(({ machine, check }) => `${machine} ${check}`)).toEqual(["cp-2 ssh", "cp-3 sudo"]);
  });
});

describe("pulumi up", () => {
  test("does not join a node that receives no VRRP, which therefore never claims the virtual IP", async () => {
    await lab.on("cp-2", "iptables -A INPUT -p 112 -j DROP");
    await expect(up()).rejects.toThrow("cp-2 received no VRRP advertisement");
    expect(await lab.on("cp-2", "journalctl -u keepalived")).not.toContain("MASTER");
    await lab.on("cp-2", "iptables -D INPUT -p 112 -j DROP");
  });

  test("creates three Ready nodes that run a workload", async () => {
    console.log((await up()).slice(-200));
    lab.trust(await inProject("pulumi", "stack", "output", "kubeconfig", "--show-secrets"));
    await lab.kubectl(["create", "deployment", "hello", "--image=registry.k8s.io/pause:3.10.2", "--replicas=3"]);
    await lab.kubectl(["rollout", "status", "deployment/hello", "--timeout=50s"]);
    expect((await lab.kubectl(["get", "nodes"])).match(/^cp-\d +Ready /gm)).toHaveLength(3);
    await inProject("pulumi", "preview", "--expect-no-changes");
  });
});

describe("joining by token", () => {
  const anonymous = () =>
    lab.request("/api/v1/namespaces/kube-public/configmaps/cluster-info", 5_000, { cert: undefined, key: undefined });

  test("cluster-info is public only with security.tokenJoin", async () => {
    expect(await anonymous()).toBe(401);
    await inProject("pulumi", "config", "set", "--path", "cluster.security.tokenJoin", "true");
    await up();
    expect(await anonymous()).toBe(200);
  });

  test("a spare machine joins, and serves logs after its certificate request is approved", async () => {
    // Install the same packages and settings as on a node, as a machine image for an autoscaling group would.
    const files = "/etc/apt/keyrings /etc/apt/sources.list.d /etc/containerd /etc/sysctl.d/90-kubeadm-ha.conf";
    await lab.on(
      "spare",
      `base64 -d | tar -xC /; sysctl -p /etc/sysctl.d/90-kubeadm-ha.conf; export http_proxy=${proxy}; apt-get -q update
       apt-get -qy -o Dpkg::Options::=--force-confold install 'containerd.io=2.3*' {kubeadm,kubelet}=${kubernetes}-1.10
       systemctl enable --now containerd kubelet`,
      { input: await lab.on("cp-1", `tar -c ${files} | base64`), deadline: 300 },
    );
    const join = (await lab.on("cp-1", "kubeadm token create --print-join-command")).trim();
    await lab.on("spare", `${join} --ignore-preflight-errors=Swap,SystemVerification`, { deadline: 180 });
    // On a worker, kubeadm join can return before the kubelet has registered the Node.
    await lab.kubectl(["wait", "--for=create", "--timeout=60s", "node/spare"], { deadline: 70 });
    await lab.kubectl(["wait", "--for=condition=Ready", "--timeout=120s", "node/spare"], { deadline: 130 });
    const { items } = await lab.get("csr", "--field-selector=spec.signerName=kubernetes.io/kubelet-serving");
    const requests = items.filter(({ spec }) => spec.username === "system:node:spare");
    expect(requests.flatMap(({ status }) => status.conditions ?? [])).toEqual([]);
    await lab.kubectl(["certificate", "approve", ...requests.map(({ metadata }) => metadata.name)]);
    const pod = (await deployEcho(lab)).find(({ node }) => node === "spare");
    expect(await poll("the log", 60, () => lab.kubectl(["-n", "echo", "logs", `${pod?.name}`]))).toContain(
      "spare listens",
    );
  });

  test("the worker survives an update that reconciles the Nodes, and the cluster counts as healthy", async () => {
    const { metadata } = await lab.get("node", "spare");
    await up("--replace", "**-roster-settle", "--replace", "**-network-check-verify");
    const after = await lab.get("node", "spare");
    expect([after.metadata.uid, after.spec.unschedulable]).toEqual([metadata.uid, undefined]);
    await poll("status to report a healthy cluster", 60, async () => {
      const { status, output } = await installed("status");
      expect(status, output).toBe(0);
    });
  });
});

test("destroy stops the load balancers and releases the virtual IP", async () => {
  await inProject("pulumi", "config", "set", "--path", "cluster.protect", "false");
  await up();
  await inProject("pulumi", "destroy", "--yes", "--skip-preview");
  const remains = `ip -o address show to ${virtualIp(lab)}; pgrep -lx 'haproxy|keepalived' || true
    grep -rls kubernetes /etc/haproxy /etc/keepalived || true; find /etc/systemd/system -name 'kubeadm-ha*'`;
  for (const node of lab.controlPlanes) expect(await lab.on(node, remains), node).toBe("");
});
