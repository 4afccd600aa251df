import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { InstallMode } from "../../../components/host/options";
import { packageSources } from "../../../components/host/software-files";
import { prefixPaths } from "../../../components/util/shell-words";
import type { Lab } from "../../support/cluster/lab";
import { kubernetes, minor } from "../../support/place";
import { stepText } from "../../support/shell/step";

const components = join(__dirname, "../../../components");
const folder = `/srv/kubernetes/v${minor}/rpm`;

/** Tests installation with the real dnf and rpm, on a spare machine. The packages contain stub binaries. */
export function installsByDnf(lab: Lab, machine: string, proxy: () => string): void {
  let fingerprint: string;

  beforeAll(async () => {
    const script = readFileSync(join(__dirname, "rpm-repositories.sh"), "utf8");
    const environment = `export http_proxy=${proxy()}`;
    fingerprint = (
      await lab.on(machine, `${environment}; bash -s -- ${kubernetes}`, { input: script, deadline: 600 })
    ).trim();
  });

  /** Runs the installation script, and returns its output and whether it succeeded. */
  const runInstall = async (keyFingerprint: string) => {
    const install = {
      mode: InstallMode.Packages,
      repository: "file:///srv/kubernetes",
      keyFingerprint,
      containerdVersion: "2.2",
      containerdRepository: "file:///srv/docker",
      containerdKeyFingerprint: fingerprint,
    };
    const input = stepText(
      "host/install.sh",
      prefixPaths("software", {
        way: "packages\n",
        "sources.env": packageSources(install),
        "images.env": "IMAGE_REPOSITORY=registry.k8s.io\nETCD_TAG=3.6.16-0\n",
        "containerd-2.toml": "version = 2\n",
        "containerd-3.toml": "version = 3\n",
        "05-kubeadm-ha.conf": readFileSync(join(components, "host/units/05-kubeadm-ha.conf"), "utf8"),
      }),
    );
    const output = await lab.on(machine, `{ bash -s -- ${kubernetes} && echo DONE; } 2>&1 || true`, {
      input,
      deadline: 600,
    });
    return { done: output.endsWith("DONE\n"), output };
  };
  const installed = () => lab.on(machine, "rpm -qa --qf '%{NAME} %{VERSION}\\n' | grep -v gpg-pubkey | sort || true");

  test("rejects a signing key with a different fingerprint before installing anything", async () => {
    const { done, output } = await runInstall("0".repeat(40));
    expect(done, output).toBe(false);
    expect(output).toContain(`unexpected fingerprint: ${fingerprint}; nothing was installed`);
    expect(await installed()).toBe("");
  });

  test("installs the requested versions, and dnf upgrade does not change them", async () => {
    const { done, output } = await runInstall(fingerprint);
    expect(done, output).toBe(true);
    const expected = [
      "containerd.io 2.2.2",
      "cri-tools 1.36.0",
      `kubeadm ${kubernetes}`,
      `kubectl ${kubernetes}`,
      `kubelet ${kubernetes}`,
      "kubernetes-cni 1.8.0",
    ];
    expect((await installed()).trim().split("\n")).toEqual(expected);
    await lab.on(machine, "dnf -y upgrade");
    expect((await installed()).trim().split("\n")).toEqual(expected);
    expect(await lab.on(machine, "cat /etc/containerd/config.toml")).toBe(
      "version = 3\nimports = ['/etc/containerd/conf.d/*.toml']\n",
    );
  });

  test("refreshes an expired copy of the key, in its file and in the rpm database", async () => {
    const file = "/etc/pki/rpm-gpg/kubeadm-ha-kubernetes";
    const expiredCopies = () =>
      lab.on(
        machine,
        `{ cat ${file}; rpm -q --qf '%{DESCRIPTION}\\n' gpg-pubkey; } | gpg --show-keys | grep -c expired || true`,
      );
    await lab.on(
      machine,
      `rpm --erase --allmatches gpg-pubkey; rpm --import /srv/expired.key; cp /srv/expired.key ${file}`,
    );
    expect(await expiredCopies()).toBe("2\n");
    const { done, output } = await runInstall(fingerprint);
    expect(done, output).toBe(true);
    expect(await expiredCopies()).toBe("0\n");
  });

  test("an extra package is installed, unless the mode only checks it", async () => {
    const prepare = (mode: string, name: string) => {
      const files = { name: machine, "instance-id": "a machine", "no-time-sync": "", "extra-packages": name };
      const input = stepText("host/prepare.sh", files);
      // The spare machine is a load balancer, which may not get a second role.
      const hidden =
        "mv /var/lib/kubeadm-ha{,.kept}; trap 'rm -rf /var/lib/kubeadm-ha; mv /var/lib/kubeadm-ha{.kept,}' EXIT";
      return lab.on(machine, `${hidden}; bash -s -- etcd ${mode} 2>&1 || true`, { input, deadline: 120 });
    };
    const name = "iscsi-initiator-utils";
    expect(await prepare("preinstalled", name)).toContain(`error: not installed on ${machine}: ${name}`);
    expect(await prepare("packages", "open-iscsi")).toContain("error: cannot install open-iscsi");
    expect(await prepare("packages", name)).toContain(`installing ${name}`);
    expect(await prepare("preinstalled", name)).toContain("is prepared");
  });

  test("a second run needs no repository, because the packages are already installed", async () => {
    await lab.on(machine, "mv /srv /srv.gone");
    const { done, output } = await runInstall(fingerprint);
    expect(done, output).toBe(true);
    expect(output).toContain("packages are already installed");
  });

  test("rejects an unsigned package", async () => {
    await lab.on(
      machine,
      `mv /srv.gone /srv; dnf -y remove kubectl; rpmsign --delsign ${folder}/kubectl-${kubernetes}*.rpm; createrepo_c -q ${folder}; dnf -q clean all`,
      { deadline: 120 },
    );
    const { done, output } = await runInstall(fingerprint);
    expect(done, output).toBe(false);
    expect(output).toMatch(/kubectl.* is not signed/);
    expect(await installed()).not.toContain("kubectl");
  });
}
