import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { labOptions } from "../../../lab/machines/facts";
import { type Any, Lab } from "../../support/cluster/lab";
import { textOf } from "../../support/docs";
import { kubernetes } from "../../support/place";
import { poll } from "../../support/process";
import { readImages } from "../packages/images";
import { Mirror } from "../packages/mirror";
import { installBy, makeRepositories } from "../packages/repository";
import { provideMachines } from "../static-up/machines";
import { Workstation } from "./workstation";

interface Variant {
  login: "key file" | "agent";
  /** Changes a new machine before kubeadm-ha connects to it. */
  prepare?(lab: Lab, machine: string, proxy: string): Promise<void>;
}

/** The README's commands, from `npm ci` to `kubectl get nodes`, and its excerpt from `status`. */
const [, readmeCommands, , readmeStatus] = textOf("README.md").split(/^```.*\n/m);

/** Returns the lines of a status, without the etcd roles, which differ between runs. */
const listLines = (status: string) => status.replaceAll(/leader {2}|follower/g, "").split("\n");

/**
 * Runs the README's commands against three minimal Debian 13 machines, and then operates the cluster. Only the addresses
 * differ, and a --settings file names the local repositories and the options that containers need.
 */
export function followsReadme(name: string, { login, prepare }: Variant): void {
  const lab = new Lab(name, "lab-three");
  const user = new Workstation();
  const cli = (args: string) => user.run(`kubeadm-ha ${args} 2>&1`);
  const isHealthy = () => poll("a healthy status", 120, () => cli("status"));
  const onAll = (script: string) => Promise.all(lab.controlPlanes.map((node) => lab.on(node, script)));
  const image = "debian-13-minimal";
  let mirror: Mirror;
  let network: string;
  let proxy: string;
  let provide: (machine: Any) => Promise<Any>;

  async function servesLogs(): Promise<void> {
    for (const node of lab.controlPlanes)
      expect(await lab.kubectl(["-n", "kube-system", "logs", "--tail=1", `etcd-${node}`])).toContain('"level"');
  }

  beforeAll(async () => {
    await lab.begin();
    const repositories = mkdtempSync(join(tmpdir(), "repositories-"));
    const { path } = lab.facts.bundle;
    const { fingerprint } = await makeRepositories(repositories, { [kubernetes]: path });
    mirror = new Mirror(repositories, await readImages(repositories, path));
    proxy = `http://${lab.gateway}:${await mirror.start()}`;
    network = lab.gateway.replace(/1$/, "");
    const { mode, containerd, containerdVersion, ...install } = installBy(proxy, fingerprint, lab.configured.subnet);
    lab.configure({ machines: { controlPlanes: lab.configured.controlPlanes.map((each) => ({ ...each, image })) } });
    provide = await provideMachines(lab, lab.controlPlanes);
    await Promise.all(lab.controlPlanes.map((node) => prepare?.(lab, node, proxy)));
    await user.begin(join(path, "bin"));
    user.write("settings.yaml", stringify({ install, ...labOptions(lab.facts) }));
    user.write(
      ".ssh/known_hosts",
      lab.configured.controlPlanes.map((each) => `${each.address} ${each.hostKey}\n`).join(""),
    );
    const key = `${lab.config.sshPrivateKey}`;
    if (login === "agent") await user.startAgent(key);
    else user.write(".ssh/id_ed25519", key);
  });
  afterAll(async () => {
    user.end();
    await lab.end().finally(() => mirror?.stop());
  });

  test("the README's commands create three Ready nodes that serve logs", async () => {
    expect(await onAll("command -v iptables || ls /var/lib/apt/lists")).toEqual(["", "", ""]);
    const inLab = readmeCommands.replaceAll("192.0.2.", network).replace(" init ", " init --settings ~/settings.yaml ");
    // `pulumi login --local` ignores HOME, and would use the developer's own state. `bash -e` ignores a failure before &&.
    const printed = await user.run(inLab.replace("--local", "file://$HOME").replaceAll("&&", ";"), user.clone);
    expect(printed.match(/^cp-\d +Ready /gm)).toHaveLength(3);
    lab.trust(await user.run("cat kubeconfig.yaml"));
    await servesLogs();
    const shown = listLines(readmeStatus).filter((line) => !/^(\$|…)/.test(line));
    expect(listLines(await isHealthy())).toEqual(expect.arrayContaining(shown));
  });

  test("the state has the SSH key only if it came from a file", async () => {
    const state = await user.run("pulumi stack export --show-secrets");
    expect(state.includes(`${lab.config.sshPrivateKey}`.split("\n")[3])).toBe(login === "key file");
  });

  test("a backup restores a deleted Secret", async () => {
    await lab.kubectl(["create", "secret", "generic", "kept", "--from-literal=key=value"]);
    const [file] = /\/\S+cp-1-\S+/.exec(await cli("backup")) ?? [];
    await lab.engine("cp", `${lab.container("cp-1")}:${file}`, join(user.project, "backup.tar.gz"));
    await lab.kubectl(["delete", "secret", "kept"]);
    await cli("restore backup.tar.gz --yes");
    expect((await lab.get("secret", "kept")).data).toEqual({ key: btoa("value") });
    await isHealthy();
  });

  test("certs renew replaces the certificates of every node", async () => {
    const serials = () => onAll("openssl x509 -noout -serial -in /etc/kubernetes/pki/apiserver.crt");
    const before = await serials();
    await cli("certs renew");
    expect(new Set([...before, ...(await serials())]).size).toBe(6);
    await onAll("systemctl start kubeadm-ha-renew");
  });

  test("repair undoes drift", async () => {
    await lab.on("cp-1", "systemctl disable --now kubelet; echo 0 >/proc/sys/net/ipv4/ip_forward");
    await lab.on("cp-3", "sed -i '/retries 3/d' /etc/kubeadm-ha/api-proxy/haproxy.cfg");
    await cli("repair --yes");
    expect(await lab.on("cp-1", "systemctl is-active kubelet; cat /proc/sys/net/ipv4/ip_forward")).toBe("active\n1\n");
    expect(await lab.on("cp-3", "cat /etc/kubeadm-ha/api-proxy/haproxy.cfg")).toContain("retries 3");
  });

  test("reboot updates a machine through the proxy, and restarts it", async () => {
    await lab.on("cp-2", "touch /run/same-boot");
    mirror.requests.length = 0;
    // A container exits when its init reboots.
    const restarted = poll("cp-2 to stop and start", 600, async () => {
      await lab.engine("wait", lab.container("cp-2"));
      await lab.engine("start", lab.container("cp-2"));
    });
    await Promise.all([cli("reboot cp-2 --yes --command 'apt-get update && apt-get -y upgrade'"), restarted]);
    expect(mirror.requests.join()).toContain("InRelease");
    expect(await lab.on("cp-2", "ls /run")).not.toContain("same-boot");
    await isHealthy();
  });

  test("a new machine replaces a lost node", async () => {
    await lab.lose("cp-1");
    const machine = await provide({ name: "cp-1", address: `${network}14`, image });
    await prepare?.(lab, "cp-1", proxy);
    for (const key of ["address", "hostKey"])
      await user.run(`pulumi config set --plaintext --path 'machines.controlPlanes[0].${key}' '${machine[key]}'`);
    await user.run("pulumi config set --path cluster.protect false; pulumi up");
    lab.trust(await user.run("kubeadm-ha kubeconfig >&2; cat kubeconfig.yaml"));
    expect((await lab.get("node", "cp-1")).status.addresses[0].address).toBe(machine.address);
    await servesLogs();
    await isHealthy();
  });

  test("destroy resets the machines", async () => {
    await user.run("pulumi destroy");
    const remains = "ss -Hltn 'sport != :22'; find /etc/kubernetes /var/lib/etcd -type f -size +0 2>/dev/null || true";
    expect(await onAll(remains)).toEqual(["", "", ""]);
  });
}
