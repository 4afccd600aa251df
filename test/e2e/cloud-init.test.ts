import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { forwardingOnly, userData } from "../../components/machines/aws/user-data";
import { output } from "../support/process";
import { stepText } from "../support/shell/step";
import { Disk, whyNoDisk } from "./cloud-init/disk";
import { CloudMachine, type Key } from "./cloud-init/machine";

// Runs the user data of EC2 instances on a real cloud-init, udev and systemd. AWS is simulated: a loop device stands in
// for the EBS volume.
const awsFolder = join(__dirname, "../../components/machines/aws");
const volumeFiles = {
  script: readFileSync(join(awsFolder, "etcd-volume.sh"), "utf8"),
  unit: readFileSync(join(awsFolder, "etcd-volume@.service"), "utf8"),
};
const machine = new CloudMachine();
const disk = new Disk();
const volume = "vol-0123456789abcdef0";
const noDisk = whyNoDisk();
let host: Key;
let client: Key;
let jump: Key;
let boot: string;

beforeAll(async () => {
  await machine.begin();
  host = await machine.makeKey("ecdsa");
  [client, jump] = [await machine.makeKey("ed25519"), await machine.makeKey("ed25519")];
  boot = userData({
    hostname: "cp-1",
    hostKey: host,
    authorizedKeys: [client.public, forwardingOnly(jump.public)],
    etcdVolume: noDisk ? undefined : { id: volume, ...volumeFiles },
  });
  if (noDisk === undefined) {
    await disk.begin();
    machine.names(disk.device, volume);
    // The disk starts with unrelated data, which must not be overwritten.
    await output(["mkswap", disk.device]);
  }
  await machine.launch("i-0aaaaaaaaaaaaaaa1", boot);
});
afterAll(async () => {
  await machine.end();
  await disk.end();
});

/** Connects from the machine to itself over SSH, and trusts only the host key that was generated for it. */
async function ssh(key: Key, ...args: string[]): Promise<string> {
  const files = `umask 077; mkdir -p /run/ssh; cat >/run/ssh/key; echo '127.0.0.1 ${host.public}' >/run/ssh/known`;
  await machine.run(files, { input: key.private });
  const options = [
    "UserKnownHostsFile=/run/ssh/known",
    "StrictHostKeyChecking=yes",
    "BatchMode=yes",
    "IdentitiesOnly=yes",
  ];
  const words = ["-i /run/ssh/key", ...options.map((option) => `-o ${option}`), ...args].join(" ");
  return machine.run(`ssh ${words} 2>&1 </dev/null || true`);
}

describe("the first boot", () => {
  test("installs the generated SSH host key and no other host key", async () => {
    expect(await ssh(client, "debian@127.0.0.1", "'hostname; sudo -n id -un'")).toBe("cp-1\nroot\n");
    expect(await machine.run("ls /etc/ssh/ssh_host_*_key; stat -c %a /etc/ssh/ssh_host_ecdsa_key")).toBe(
      "/etc/ssh/ssh_host_ecdsa_key\n600\n",
    );
    expect(await ssh(client, "root@127.0.0.1", "true")).toContain('Please login as the user "debian"');
  });

  test("starts sshd only after user logins are allowed", async () => {
    const started = (unit: string) => machine.run(`systemctl show -P ActiveEnterTimestampMonotonic ${unit}`);
    expect(Number(await started("ssh"))).toBeGreaterThan(Number(await started("systemd-user-sessions")));
  });

  test("restricts the bastion key to forwarding to the SSH and API ports", async () => {
    expect(await ssh(jump, "-W 127.0.0.1:22", "debian@127.0.0.1")).toContain("SSH-2.0-");
    expect(await ssh(jump, "-W 127.0.0.1:6443", "debian@127.0.0.1")).toContain("Connection refused");
    expect(await ssh(jump, "-W 127.0.0.1:80", "debian@127.0.0.1")).toContain("administratively prohibited");
    expect(await ssh(jump, "debian@127.0.0.1", "id")).toBe("This account is currently not available.\n");
  });
});

describe.skipIf(noDisk !== undefined)(`the etcd volume${noDisk ? `: skipped, ${noDisk}` : ""}`, () => {
  const place = () => machine.run("findmnt --noheadings --output SOURCE,FSTYPE /var/lib/etcd || true");
  const etcd = () => machine.run("systemctl is-active etcd || true");
  const mount = (instance: string) => `${disk.device}[/${instance}] ext4\n`;

  test("is not formatted if it has other data, and host preparation fails", async () => {
    const before = disk.content();
    const input = stepText("host/prepare.sh", {});
    const printed = await machine.run("bash -s -- etcd preinstalled 2>&1 || true", { input });
    expect(printed).toMatch(/error: cloud-init on cp-1 failed: .*scripts.user/);
    expect(await machine.run("cat /var/log/cloud-init-output.log")).toContain(
      `etcd-volume: error: /dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol0123456789abcdef0 holds swap; expected: nothing, or ext4`,
    );
    expect(disk.content()).toBe(before);
    expect(await place()).toBe("");
    await machine.run("systemctl restart etcd || true");
    expect(await etcd()).not.toBe("active\n");
  });

  test("is mounted when the script is run manually after the disk is wiped", async () => {
    await machine.run(`wipefs --all --quiet ${disk.device}`);
    await machine.run(`bash /usr/local/lib/kubeadm-ha/etcd-volume.sh ${volume}`);
    expect(await place()).toBe(mount("i-0aaaaaaaaaaaaaaa1"));
    expect(await machine.run("stat -c '%U %a' /var/lib/etcd")).toBe("root 700\n");
    await machine.run("echo one >/var/lib/etcd/member; sync /var/lib/etcd/member");
  });

  test("is mounted again after a reboot, and etcd starts", async () => {
    const fstab = await machine.run("cat /etc/fstab");
    await machine.crash();
    expect(await place()).toBe(mount("i-0aaaaaaaaaaaaaaa1"));
    expect(await machine.run("cat /var/lib/etcd/member")).toBe("one\n");
    expect(await etcd()).toBe("active\n");
    expect(await machine.run("cloud-init status")).toBe("status: done\n");
    await machine.run(`bash /usr/local/lib/kubeadm-ha/etcd-volume.sh ${volume}`);
    expect(await machine.run("cat /etc/fstab")).toBe(fstab);
  });

  test("can be missing at boot: SSH works, but etcd does not start", async () => {
    machine.names(disk.device);
    await machine.crash();
    expect(await ssh(client, "debian@127.0.0.1", "hostname")).toBe("cp-1\n");
    expect(await place()).toBe("");
    expect(await etcd()).not.toBe("active\n");
    machine.names(disk.device, volume);
  });

  test("is not formatted by a replacement instance, which gets its own empty directory", async () => {
    await machine.launch("i-0aaaaaaaaaaaaaaa2", boot);
    expect(await machine.run("cloud-init status")).toBe("status: done\n");
    expect(await place()).toBe(mount("i-0aaaaaaaaaaaaaaa2"));
    expect(await machine.run("ls /var/lib/etcd")).toBe("");
    expect(await machine.run("cat /var/lib/kubeadm-ha/etcd-volume/i-0aaaaaaaaaaaaaaa1/member")).toBe("one\n");
  });

  test.each([
    [
      3,
      "runcmd: [echo a: b]\nbootcmd: [echo a: b]\nwrite_files: [a]\nssh_authorized_keys:",
      /cloud-init on cp-1 failed/,
    ],
    [4, "runcmd: [[test, a, =, a]]", /failed in the first boot: Failed loading yaml blob/],
    [5, "## template: jinja\n#cloud-config\nfqdn: {{ a", /failed in the first boot: .*jinja/i],
  ])(
    "is mounted although the user's cloud-config is invalid, and the first step fails (%#)",
    async (i, cloudInit, error) => {
      const etcdVolume = { id: volume, ...volumeFiles };
      const instance = `i-0aaaaaaaaaaaaaaa${i}`;
      await machine.launch(
        instance,
        userData({ hostname: "cp-1", hostKey: host, authorizedKeys: [client.public], etcdVolume, cloudInit }),
      );
      expect(await place()).toBe(mount(instance));
      expect(await ssh(client, "debian@127.0.0.1", "hostname")).toBe("cp-1\n");
      const input = stepText("machines/vm/host-key.sh", { name: "cp-1\n" });
      expect(await machine.run("bash -s -- install 2>&1 || true", { input })).toMatch(error);
    },
  );
});
