import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";

/** Tests scheduled backups by starting the service that the timer starts. */
export function savesEtcd(lab: Lab): void {
  test("every etcd member saves a valid snapshot and reports it in a file and a Node condition", async () => {
    for (const name of lab.members) {
      const last = await lab.on(
        name,
        "systemctl is-active --quiet kubeadm-ha-backup.timer && systemctl start kubeadm-ha-backup && cat /var/lib/kubeadm-ha/last-backup",
      );
      const [, file] = /^tried=\S+\nerror=\nsaved=\S+\nfile=(\S+)\nrevision=\d+\nsize=\d+\n$/.exec(last) ?? [];
      expect(file, last).toContain(`/${name}-`);
      const read = `tar -xzf ${file} -C /tmp ./snapshot.db && etcdutl snapshot status /tmp/snapshot.db -w json; rm /tmp/snapshot.db`;
      const { revision } = JSON.parse(await lab.on(name, read));
      expect(file).toContain(`-r${revision}.`);
      const { status } = await lab.get("node", name);
      expect(status.conditions.find(({ type }: Any) => type === "EtcdBackupFailed")).toMatchObject({ status: "False" });
    }
  });
}
