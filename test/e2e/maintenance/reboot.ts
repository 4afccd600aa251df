import { expect, test } from "vitest";
import { command, isHealthy, succeeds } from "../../support/cluster/command";
import type { Any, Lab } from "../../support/cluster/lab";
import { trafficDuring } from "../../support/cluster/traffic";

export function rebootsAllMachines(lab: Lab): void {
  const cordoned = async () =>
    (await lab.get("nodes", "--field-selector=spec.unschedulable=true")).items.map(
      ({ metadata }: Any) => metadata.name,
    );

  test("reboot --if-needed selects only the machines with a pending update", async () => {
    expect(await succeeds(lab, "reboot", "--if-needed", "--yes")).toBe("No machine to reboot.\n");
    await lab.on("cp-2", "touch /run/reboot-required");
    expect(await succeeds(lab, "reboot", "--if-needed")).toMatch(/^1\. cp-2\nAdd --yes/);
  });

  test("reboot stops at a failure, resumes, and reboots each machine once without disturbing clients", async () => {
    const args = ["reboot", "--yes", "--command", "test ! -e /root/fail && echo ran >>/root/runs"];
    for (const machine of lab.machines) await lab.on(machine, "touch /run/same-boot");
    await lab.kubectl(["cordon", "cp-1"]);
    await lab.on("cp-3", "touch /root/fail");
    const reboot = async () => {
      const { status, output } = await command(lab, ...args);
      expect(output).toContain("the command failed on cp-3");
      expect(output).toContain("cp-3 was not rebooted");
      expect(status).toBe(1);
      expect(await cordoned()).toEqual(["cp-1", "cp-3"]);
      await lab.on("cp-3", "rm /root/fail");
      console.log(output, await succeeds(lab, ...args));
    };
    const { failed, lost } = await trafficDuring(lab, reboot, { again: true });
    expect(await cordoned()).toEqual(["cp-1"]);
    await lab.kubectl(["uncordon", "cp-1"]);
    expect({ failed, lost }).toEqual({ failed: [], lost: [] });
    for (const machine of lab.machines)
      expect(await lab.on(machine, "test ! -e /run/same-boot; cat /root/runs"), machine).toBe("ran\n");
    await isHealthy(lab);
  });
}
