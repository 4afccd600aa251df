import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { sshFiles } from "../../../components/remote/ssh-files";
import { labInstall } from "../../../lab/machines/facts";
import type { Lab } from "../../support/cluster/lab";
import { logFolder } from "../../support/cluster/machine-logs";
import { fingerprint } from "../../support/place";
import { output, poll, Running } from "../../support/process";
import { newSshKey } from "../../support/ssh-key";

/** A Debian 13 VM under QEMU on the lab's bridge, with swap and firewalld on and time synchronization off. */
export class VirtualMachine {
  private readonly directory = mkdtempSync(join(tmpdir(), "vm-"));
  private readonly hostKey = newSshKey();
  private readonly tap: string;
  private qemu?: Running;

  /** `gateway` is the host's address on the lab's bridge. */
  constructor(
    private readonly lab: Lab,
    readonly name: string,
    readonly address: string,
    private readonly gateway: string,
  ) {
    this.tap = `kha-vm-${fingerprint(lab.stack)}`;
  }

  /** The VM's entry in a list of static machines. */
  get listed() {
    return { name: this.name, address: this.address, hostKey: this.hostKey.public };
  }

  /** Boots the VM, and waits for SSH. The VM accepts the stack's SSH key. */
  async start(): Promise<void> {
    const image = (await output([join(__dirname, "image.sh")], { deadline: 1200 })).trim();
    const disk = await this.createDisk(image);
    const [, bridge] = (await output(["ip", "-o", "address", "show", "to", this.gateway])).split(/\s+/);
    // QEMU runs this script to attach its tap device to the bridge. The device needs no cleanup, because the kernel
    // removes it when QEMU exits.
    const attach = join(this.directory, "attach");
    writeFileSync(attach, `#!/bin/sh\nexec ip link set "$1" master ${bridge} up\n`, { mode: 0o755 });
    // These kernel features are costly to emulate. With randomized addresses, QEMU translates the code of every new
    // process again.
    const disabled = "mitigations=off norandmaps init_on_alloc=0";
    const options = {
      // Without KVM, emulate one Nehalem CPU. Nehalem has no AVX instructions, which are slow to emulate. With two
      // emulated CPUs, the kernel can panic with "Oops: int3" while it patches its own code.
      ...(hasKvm() ? { accel: "kvm", cpu: "host", smp: "2" } : { accel: "tcg", cpu: "Nehalem", smp: "1" }),
      m: "3072",
      kernel: join(image, "vmlinuz"),
      initrd: join(image, "initrd.img"),
      append: `root=/dev/vda rw console=ttyS0 net.ifnames=0 ${disabled} quiet systemd.ssh_auto=no`,
      drive: `file=${disk},format=raw,if=virtio,cache=unsafe`,
      nic: `tap,ifname=${this.tap},script=${attach},downscript=no,model=virtio-net-pci`,
      display: "none",
      serial: "stdio",
    };
    const words = Object.entries(options).flatMap(([name, value]) => [`-${name}`, value]);
    this.qemu = new Running(["qemu-system-x86_64", "-nodefaults", ...words], { deadline: 3600 });
    // An idle kubelet needs much of an emulated CPU, so little is left if that CPU also competes with the cluster.
    if (!hasKvm()) this.qemu.raisePriority();
    await this.awaitBoot();
  }

  /** Runs a bash script as root, without Pulumi. Throws if the script fails. */
  on(script: string, deadline = 120): Promise<string> {
    return output(this.ssh("bash -euo pipefail -s"), { input: script, cwd: this.directory, deadline });
  }

  /** Saves the VM's logs with the test results, and removes the VM. */
  async end(): Promise<void> {
    const folder = logFolder(`${this.lab.stack}-${this.name}`);
    if (folder && this.qemu) {
      writeFileSync(join(folder, "console.log"), this.qemu.output);
      const logs = "journalctl --no-pager; tail -n 200 /var/log/kubeadm-ha/* /var/log/pods/*/*/*.log || true";
      writeFileSync(join(folder, "journal.log"), await this.on(logs).catch(String));
    }
    this.qemu?.crash();
    await this.qemu?.ended.catch(() => {});
    rmSync(this.directory, { recursive: true, force: true });
  }

  private ssh(command: string): string[] {
    // Use longer SSH timeouts than kubeadm-ha's 15 s, because an emulated CPU can be unresponsive for longer.
    return ["ssh", "-F", "ssh_config", "-o", "ConnectTimeout=60", "-o", "ServerAliveCountMax=12", "machine", command];
  }

  private async awaitBoot(): Promise<void> {
    await poll(`${this.name} to boot`, 420, async () => {
      if (!this.qemu?.over) await this.on("true");
    });
    if (this.qemu?.over) throw new Error(`QEMU exited:\n${this.qemu.output}`);
    await this.on("systemctl is-system-running --wait || systemctl --failed", 300);
  }

  private async createDisk(image: string): Promise<string> {
    const root = join(this.directory, "root");
    const write = (path: string, text: string) => {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text, { mode: path.includes("ssh") || path.endsWith(".key") ? 0o600 : 0o644 });
    };
    const login = { host: this.address, port: 22, user: "root", hostKey: this.hostKey.public };
    for (const [file, text] of Object.entries(sshFiles({ ...login, privateKey: this.lab.config.sshPrivateKey ?? "" })))
      write(join(this.directory, file), text);
    await output(["cp", "-a", image, root], { deadline: 300 });
    const files = {
      "etc/hostname": `${this.name}\n`,
      "etc/hosts": `127.0.0.1 localhost\n${this.address} ${this.name}\n`,
      "etc/fstab": "/dev/vda / ext4 defaults 0 0\n/swapfile none swap sw 0 0\n",
      "etc/systemd/network/eth0.network": `[Match]\nName=eth0\n[Network]\nAddress=${this.address}/24\nGateway=${this.gateway}\n`,
      "etc/systemd/timesyncd.conf.d/lab.conf": `[Time]\nNTP=${this.gateway}\nFallbackNTP=\n`,
      "etc/ssh/ssh_host_ed25519_key": this.hostKey.private,
      "root/.ssh/authorized_keys": await output(["ssh-keygen", "-y", "-f", join(this.directory, "machine.key")]),
    };
    for (const [path, text] of Object.entries(files)) write(join(root, path), text);
    const bundle = `.${labInstall(this.lab.facts).source}`;
    // Under emulation, pam_systemd delays an SSH login by up to 30 s, and ssh gives up after 15 s.
    const script = `mkdir -p ${dirname(bundle)}; cp -a ${this.lab.facts.bundle.path} ${bundle}
      systemctl --root=. enable systemd-networkd; systemctl --root=. disable systemd-timesyncd
      sed -i /pam_systemd/d etc/pam.d/common-session
      head -c 64M /dev/urandom >swapfile; chmod 600 swapfile; mkswap swapfile
      mkfs.ext4 -q -d . ../disk 12G; rm -rf "$PWD"`;
    await output(["bash", "-euc", script], { cwd: root, deadline: 300 });
    return join(this.directory, "disk");
  }
}

/** Some virtual hosts have /dev/kvm, but their CPU lacks the virtualization extensions that KVM needs. */
export function hasKvm(): boolean {
  return existsSync("/dev/kvm") && /\b(vmx|svm)\b/.test(readFileSync("/proc/cpuinfo", "utf8"));
}
