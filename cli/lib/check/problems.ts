// Converts the output of check.sh on all machines into a list of problems.

import { explainFailure } from "../ssh/errors";
import type { CommandResult } from "../ssh/ssh";

/** One problem that `check` found. It is part of the JSON output. */
export interface CheckProblem {
  machine: string;
  /** The name of the check, such as `ssh`, `firewall` or `fsync`. */
  check: string;
  /** `error`: `pulumi up` would fail, or the check could not run. `warning`: the cluster may be unreliable. */
  severity: "error" | "warning";
  found: string;
  expected?: string;
  fix: string;
}

export interface MachineResult extends CommandResult {
  name: string;
  /** Whether the connection went through a bastion host. */
  proxied: boolean;
}

/** When the checks ran, by the local clock, as Unix time in seconds. */
export interface Period {
  from: number;
  to: number;
}

type Found = Omit<CheckProblem, "machine">;

export function findProblems(results: MachineResult[], period: Period): CheckProblem[] {
  const complete = results.filter(({ stdout }) => /^== end$/m.test(stdout));
  const names = new Set(complete.map(({ name }) => name));
  const owners = new Map<string, string>();
  const own = results.flatMap((result) => {
    const found = names.has(result.name)
      ? [...reported(result), ...duplicateIds(result, owners), ...wrongClock(result, period), ...blocked(result, names)]
      : [loginProblem(result)];
    return found.map((each) => ({ machine: result.name, ...each }));
  });
  return [...own, ...compareMtus(complete)];
}

function compareMtus(results: MachineResult[]): CheckProblem[] {
  const nodes = results
    .map(({ name, stdout }) => ({ name, mtu: Number(/^mtu (\d+)$/m.exec(stdout)?.[1]) }))
    .filter(({ mtu }) => mtu > 0)
    .sort((a, b) => a.mtu - b.mtu);
  const [lowest, highest] = [nodes[0], nodes[nodes.length - 1]];
  if (nodes.length === 0 || lowest.mtu === highest.mtu) return [];
  const found = `${highest.name} has the MTU ${highest.mtu}, but ${lowest.name} has ${lowest.mtu}`;
  const expected = "the same MTU on all nodes, because larger packets may be dropped";
  const fix = `correct the interfaces; or with flannel, set flannelMtu to ${lowest.mtu}`;
  return [{ machine: highest.name, check: "mtu", severity: "warning", found, expected, fix }];
}

/** Explains why a script did not run on a machine. */
export function loginProblem({ stderr, proxied }: Pick<MachineResult, "stderr" | "proxied">): Found {
  const found = explainFailure(stderr, proxied);
  const problem = (check: string, fix: string): Found => ({ check, severity: "error", found, fix });
  if (/sudo/.test(found))
    return problem("sudo", "allow the SSH user to run sudo without a password, or log in as root");
  if (/host key/i.test(stderr))
    return problem(
      "ssh",
      "compare the stored host key with /etc/ssh/ssh_host_ed25519_key.pub on the machine's console",
    );
  if (/Permission denied/.test(stderr))
    return problem("ssh", "check the user name, and add the public SSH key to that user's authorized_keys");
  return problem("ssh", "check the address and the port, and that the machine and its sshd are running");
}

/** Parses the messages of the shell functions `fail`, `warn` and `host_advise`. */
function reported({ stdout }: MachineResult): Found[] {
  return [...stdout.matchAll(/^== (\w+) (\d+)\n(.*?)(?=^== )/gms)].flatMap(([, name, status, text]): Found[] => {
    const check = name.replaceAll("_", "-");
    const error = (found: string, fix: string): Found[] => [{ check, severity: "error", found, fix }];
    if (status === "124" || status === "137")
      return error("the check timed out", "check the machine's load and network, then run 'kubeadm-ha check' again");
    const anyFix = "correct this on the machine or in the configuration, then run 'kubeadm-ha check' again";
    const message = /^(?:\[\S+\] )?(error|warning): (.*)(?:\n {2}expected: (.*))?(?:\n {2}to do: (.*(?:\n {4}.*)*))?/gm;
    const all = [...text.matchAll(message)].map(
      ([, severity, found, expected, fix = anyFix]): Found => ({
        check,
        severity: severity as Found["severity"],
        found,
        expected,
        fix,
      }),
    );
    if (status === "0" || all.some(({ severity }) => severity === "error")) return all;
    return [...all, ...error(text.trim().split("\n").pop() || `the check exited with status ${status}`, anyFix)];
  });
}

const newId: Record<string, string> = {
  "machine-id": "run 'rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup', then reboot",
  "product-uuid": "give the virtual machine a new UUID in its hypervisor",
};

/** `owners` maps each ID that was seen so far to the first machine that reported it. */
function duplicateIds({ name, stdout }: MachineResult, owners: Map<string, string>): Found[] {
  return [...stdout.matchAll(/^(machine-id|product-uuid) \S+$/gm)].flatMap(([id, check]): Found[] => {
    if (!owners.has(id)) owners.set(id, name);
    if (owners.get(id) === name) return [];
    const expected = "a unique ID, because cloned machines can get the same MAC addresses and DHCP leases";
    return [
      {
        check,
        severity: "warning",
        found: `${name} has the same ${check} as ${owners.get(id)}`,
        expected,
        fix: newId[check],
      },
    ];
  });
}

function wrongClock({ name, stdout }: MachineResult, { from, to }: Period): Found[] {
  const time = Number(/^time (\d+)$/m.exec(stdout)?.[1] ?? from);
  const difference = Math.round(Math.max(from - time, time - to));
  if (difference <= 5) return [];
  return [
    {
      check: "clock",
      severity: "warning",
      found: `the clock of ${name} is ${difference} s ${time < from ? "behind" : "ahead of"} this computer's clock`,
      expected: "the same time, because a new certificate is not yet valid on a machine whose clock is behind",
      fix: "enable time synchronization on both machines",
    },
  ];
}

/** Ports of machines that are not in `running` are skipped, because those machines already have an SSH error. */
function blocked({ name, stdout }: MachineResult, running: Set<string>): Found[] {
  const targets = [...stdout.matchAll(/^blocked (\S+) (\d+)$/gm)]
    .filter(([, machine]) => running.has(machine))
    .map(([, machine, port]) => `${machine}:${port}`);
  if (targets.length === 0) return [];
  const found = `${name} cannot reach ${targets.sort().join(", ")}`;
  const fix = "allow these TCP ports in every firewall between the machines, and check each machine's privateAddress";
  return [{ check: "reachability", severity: "error", found, fix }];
}
