// A cloud-config can reboot a new VM. A step would fail when it loses its connection, so the program waits instead.

import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { runNow } from "../../remote/run-now";
import type { SshRoute } from "../../remote/ssh-files";

const minute = 60_000;
/** sshd rejects logins for up to five minutes before a scheduled reboot. */
const maxSilence = 8 * minute;
/** A first boot may upgrade all packages. */
const maxWait = 30 * minute;

/** Matches `power_state`, `package_reboot_if_required`, and commands that reboot. */
export function mayReboot(cloudInit = ""): boolean {
  return /reboot|shutdown/.test(cloudInit);
}

/** Resolves when cloud-init has finished and no reboot is pending. After a timeout, the next step reports the cause. */
export async function awaitFirstReboot(machine: string, route: SshRoute, resource: pulumi.Resource): Promise<void> {
  const start = Date.now();
  let [lastAnswer, shown] = [start, ""];
  while (Date.now() - lastAnswer < maxSilence && Date.now() - start < maxWait) {
    const { outcome, stdout } = await runNow("checkVm", route, { args: ["boot"], input: {}, deadline: 30 });
    const isAnswered = outcome === "succeeded";
    const activity = isAnswered ? stdout.trim() : "SSH";
    if (activity === "") return;
    if (isAnswered) lastAnswer = Date.now();
    if (activity !== shown) await pulumi.log.info(`waiting for ${activity} on ${machine}`, resource, undefined, true);
    shown = activity;
    await sleep(2000);
  }
}
