import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { labEnvironment } from "../support/place";
import { Consumer, compilers } from "../support/pulumi/consumer";
import { isDone, isDoneOnce } from "./cluster/again";
import { isWhole, readyNodes } from "./cluster/kubernetes";
import { admin, admit, provideMachines, rename, resolve } from "./static-up/machines";

const lab = new Lab("static-up");
const network = `${lab.stack}-private`;
/** A machine whose name is a fully qualified domain name. */
const full = "cp-3.example.com";
const endpointName = "api.cluster.test";
const privateAddresses: Record<string, string> = {};

/**
 * Settings that are common on existing machines: a dedicated file system for etcd, proxy variables in login sessions,
 * and RHEL's sudo search path.
 */
const existingSettings = `
  mkdir -p /var/lib/etcd/lost+found
  for name in http_proxy https_proxy HTTPS_PROXY; do echo "$name=http://192.0.2.1:3128"; done >>/etc/environment
  echo 'Defaults secure_path = /sbin:/bin:/usr/sbin:/usr/bin' >/etc/sudoers.d/path`;

/** Prints anything that Kubernetes or kubeadm-ha has left on a machine. */
const remains = `
  for unit in kubelet kubeadm-ha-approve; do systemctl is-active --quiet "$unit" && echo "$unit runs"; done
  for path in /etc/kubernetes /var/lib/kubelet /var/lib/kubeadm-ha /var/lib/etcd/member /var/lib/cni /etc/cni/net.d/10*; do
    [ ! -e "$path" ] || find "$path" -mindepth 1 | head -n 3
  done
  find /etc/systemd/system /etc/sysctl.d /etc/modules-load.d -name '*kubeadm-ha*'
  ip -o link show | grep -oE '(cni0|flannel[^:@]*|veth[^:@]*)' || true
  nft list ruleset 2>/dev/null | grep -oiE 'kube-[a-z-]+|flannel[a-z-]*' | sort -u || true
  ps -eo args | grep -E '^(/usr/local/bin/)?(kube-|etcd|containerd-shim)' || true`;

describe("a cluster on existing machines", () => {
  beforeAll(async () => {
    await lab.begin();
    rename(lab, "cp-3", full);
    await provideMachines(lab, ["cp-2"], "a test passphrase");
    for (const machine of lab.machines) await lab.on(machine, existingSettings);
    await giveSecondNetwork();
    await resolve(lab, endpointName, lab.configured.loadBalancers[0].address);
    lab.configure({ cluster: { endpointName } });
    await lab.up();
  });
  afterAll(async () => {
    await lab.saveLogs();
    // --force also removes the attached machines. Without it, a network that is in use cannot be removed.
    await lab.engine("network", "rm", "--force", network);
    await lab.end();
  });

  /** Adds a private network for the traffic between machines. The container engine assigns its addresses. */
  async function giveSecondNetwork(): Promise<void> {
    await lab.engine("network", "create", network);
    const address = async (name: string) => {
      await lab.engine("network", "connect", network, lab.container(name));
      const format = `{{(index .NetworkSettings.Networks "${network}").IPAddress}}`;
      return (await lab.engine("container", "inspect", "--format", format, lab.container(name))).trim();
    };
    for (const balancer of lab.loadBalancers) await address(balancer);
    for (const machine of lab.controlPlanes) privateAddresses[machine] = await address(machine);
    const { controlPlanes } = lab.configured;
    const both = controlPlanes.map((machine: Any) => ({ ...machine, privateAddress: privateAddresses[machine.name] }));
    lab.configure({ machines: { controlPlanes: both } });
  }

  describe("is healthy after its first up", () => isWhole(lab));
  describe("is idempotent", () => {
    isDoneOnce(lab, { "cp-1": 18, "cp-2": 10, [full]: 10, "lb-1": 4 });
    isDone(lab);
  });

  test("runs every step through sudo on a machine that does not allow root logins", async () => {
    const accepted =
      "journalctl --unit=ssh --output=cat | sed -n 's/^Accepted publickey for \\([^ ]*\\) .*/\\1/p' | sort -u";
    expect(await lab.on("cp-2", accepted)).toBe(`${admin}\n`);
    expect(await lab.on(full, accepted)).toBe("root\n");
    // Although cp-2 was set up through sudo, its keys and kubeconfigs must belong to root and be readable only by root.
    const keys = "find /etc/kubernetes -name '*.key' -o -name '*.conf' | xargs stat -c '%U %a' | sort -u";
    expect(await lab.on("cp-2", keys)).toBe("root 600\n");
  });

  test("sudo prints the expected errors when it requires a TTY or a password", async () => {
    const rule = "/etc/sudoers.d/zz-strict";
    const sudoOutput = (line: string) =>
      lab.on("cp-2", `echo '${line}' >${rule}; setsid su ${admin} -c 'sudo -n true' 2>&1 || true; rm ${rule}`);
    expect(await sudoOutput("Defaults requiretty")).toBe("sudo: sorry, you must have a tty to run sudo\n");
    expect(await sudoOutput(`${admin} ALL=(ALL) PASSWD: ALL`)).toBe("sudo: a password is required\n");
    expect(await sudoOutput(`Defaults:${admin} !requiretty`)).toBe("");
  });

  test("nodes reach the API through endpointName", async () => {
    for (const machine of lab.controlPlanes)
      expect(await lab.on(machine, "grep -h server: /etc/kubernetes/admin.conf")).toContain(
        `https://${endpointName}:6443`,
      );
    await lab.kubectl(["get", "namespace", "kube-system"]);
  });

  test("proxy variables from login sessions are not copied into the cluster's configuration", async () => {
    for (const machine of ["cp-1", "cp-2"])
      expect(await lab.on(machine, "grep -rl 192.0.2.1 /etc/kubernetes || true; tail -n 1 /etc/environment")).toBe(
        "HTTPS_PROXY=http://192.0.2.1:3128\n",
      );
  });

  test("node, pod and etcd traffic uses the private addresses", async () => {
    const { items } = await lab.get("nodes");
    for (const { metadata, status } of items) {
      const own = privateAddresses[metadata.name];
      expect(status.addresses).toContainEqual({ type: "InternalIP", address: own });
      expect(await lab.on(metadata.name, "ip -d -o link show flannel.1")).toContain(` local ${own} `);
    }
    const members = await lab.etcd("cp-1", "member", "list");
    const peers = members.members.map((member: Any) => member.peerURLs[0]).sort();
    expect(peers).toEqual(
      Object.values(privateAddresses)
        .map((own) => `https://${own}:2380`)
        .sort(),
    );
  });

  test("destroy resets the machines to their original state", async () => {
    const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
    expect(status, output).toBe(0);
    for (const machine of lab.controlPlanes) expect(await lab.on(machine, remains), machine).toBe("");
    expect(await lab.on("lb-1", "ss -Hltn 'sport = :6443'; ls /var/lib/kubeadm-ha 2>/dev/null || true")).toBe("");
  });

  describe("a separate project that installs the package", () => {
    let project: Consumer;
    beforeAll(async () => {
      project = new Consumer("elsewhere", await labEnvironment(lab.stack));
      await project.install(...compilers);
      const { controlPlanes, loadBalancers } = lab.configured;
      const sshPrivateKey = await admit(lab);
      await project.readme({ controlPlanes, loadBalancers, options: lab.config.cluster, sshPrivateKey });
    });
    afterAll(() => project.end());

    test("creates a new cluster on the reset machines with the example from docs/integrations.md", async () => {
      await project.up();
      lab.trust(await project.does("stack", "output", "kubeconfig", "--show-secrets"));
      expect(await readyNodes(lab)).toEqual(["cp-1", "cp-2", full]);
      expect(await project.does("stack", "output", "caCertificate")).toContain("BEGIN CERTIFICATE");
    });

    test("completes a destroy when a machine no longer exists, and names that machine", async () => {
      await lab.lose("cp-2");
      const { status, output } = await project.pulumi("destroy", "--yes", "--skip-preview");
      expect(status, output).toBe(0);
      expect(output).toContain("note: could not clean up cp-2");
    });
  });
});
