import { onTestFinished, vi } from "vitest";
import type { Sandbox } from "./shell/sandbox";
import { startAgent } from "./ssh-agent";
import { Sshd } from "./sshd";

/** Starts SSH servers that look like empty machines to `init` and `check`, and lets the user in `home` log in. */
export async function startCannedMachines(count: number, home: Sandbox): Promise<Sshd[]> {
  const machines = await Promise.all(Array.from({ length: count }, (_, i) => Sshd.startOn(`127.0.0.${i + 1}`)));
  onTestFinished(async () => void (await Promise.all(machines.map((each) => each.stop()))));
  for (const [i, machine] of machines.entries()) {
    const facts = [`hostname node${i}`, "kernel 5.4.0", "cpus 2", "memory 4000", "system debian 13"];
    const network = [`address 192.0.2.2${i}/24`, "route 10.244.0.0/16"];
    const lines = ["== kubeadm-ha", ...facts, ...network, "end", "== end"];
    // No script runs. This text answers both the inspection and the checks.
    machine.forcedCommand = `cat >/dev/null; printf '%s\\n' '${lines.join("' '")}'`;
  }
  home.write(
    ".ssh/known_hosts",
    machines.map(({ login }) => `[${login.host}]:${login.port} ${login.hostKey}\n`).join(""),
  );
  vi.stubEnv("HOME", home.there);
  vi.stubEnv("SSH_AUTH_SOCK", await startAgent(...machines.map(({ privateKey }) => privateKey)));
  return machines;
}

/** The value of a flag such as `--ssh`. */
export function hostList(machines: Sshd[]): string {
  return machines.map(({ login }) => `${login.host}:${login.port}`).join(",");
}
