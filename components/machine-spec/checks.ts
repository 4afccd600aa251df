import {
  addressProblem,
  familyOf,
  isDialable,
  isDnsName,
  isHost,
  isIp,
  isReachable,
  plainHost,
} from "../util/addresses";
import { hostKeyProblem } from "../util/host-key";
import { sshKeyProblems } from "../util/private-key";
import type { Problem } from "../util/problems";
import type { SshArgs } from "./machine";
import type { PlainValues } from "./plain-values";
import { omittedKeyProblems } from "./ssh-agent";

/** A machine's arguments, prepared for validation. A field whose value is an Output is present but undefined. */
export interface MachineWithPath {
  /** The machine's path in validation messages, such as `controlPlanes[0]`. */
  path: string;
  name: string;
  address?: string;
  privateAddress?: string;
  secondAddress?: string;
  ssh?: Partial<PlainValues<SshArgs>>;
}

/** Validates an SSH port and user. `path` is a prefix that includes the trailing dot. */
export function loginFieldProblems({ port, user }: { port?: number; user?: string }, path: string): Problem[] {
  const problems: Problem[] = [];
  if (port !== undefined && !(Number.isInteger(port) && port > 0 && port < 65536))
    problems.push({ path: `${path}port`, message: `${port} is not a valid port; allowed: 1 to 65535` });
  // ssh(1) would parse a name that starts with a hyphen as an option.
  if (user !== undefined && !/^[^\s'"-][^\s'"]*$/.test(user))
    problems.push({ path: `${path}user`, message: `"${user}" is not a valid user name; examples: root, admin` });
  return problems;
}

/**
 * Reports missing SSH settings. The host key is required because Pulumi's command provider does not verify the server
 * without it.
 */
export function sshProblems(machines: MachineWithPath[]): Problem[] {
  const problems = machines.flatMap((machine) => {
    const path = `${machine.path}.ssh`;
    const { ssh } = machine;
    if (!("ssh" in machine)) return [{ path, message: "missing; expected: at least hostKey" }];
    const missing = (login: object | undefined, at: string, what: Record<string, string>): Problem[] => {
      // A field whose value is an Output is present but undefined, so test for the key instead of the value.
      if (login === undefined)
        return [{ path: at, message: "is an Output; expected: a plain object, whose fields may be Outputs" }];
      return Object.entries(what)
        .filter(([key]) => !(key in login))
        .map(([key, what]) => ({ path: `${at}.${key}`, message: `missing; expected: ${what}` }));
    };
    const proxyProblems =
      ssh && "proxy" in ssh
        ? missing(ssh.proxy, `${path}.proxy`, { host: "the IP address or DNS name of the bastion", ...requiredFields })
        : [];
    return [...missing(ssh, path, requiredFields), ...proxyProblems];
  });
  return [...problems, ...agentLoginProblems(machines)];
}

/** Validates the logins that have no private key. They share one SSH agent, so its problem is reported only once. */
function agentLoginProblems(machines: MachineWithPath[]): Problem[] {
  const logins = listLogins(machines).filter(({ login }) => login !== undefined && !("privateKey" in login));
  if (logins.length === 0) return [];
  const message = "is set, but privateKey is not; set privateKey, or remove the passphrase";
  return [
    ...omittedKeyProblems(`${logins[0].path}.privateKey`, "set a private SSH key that the machine accepts"),
    ...logins
      .filter(({ login = {} }) => "privateKeyPassphrase" in login)
      .map(({ path }) => ({ path: `${path}.privateKeyPassphrase`, message })),
  ];
}

function listLogins(machines: MachineWithPath[]): { path: string; login: MachineWithPath["ssh"] }[] {
  return machines.flatMap(({ path, ssh }) => [
    { path: `${path}.ssh`, login: ssh },
    { path: `${path}.ssh.proxy`, login: ssh?.proxy },
  ]);
}

const requiredFields = {
  hostKey: "the machine's public SSH host key, as one line",
};

/** Validates SSH settings. Machines often share a key, so each key is checked and reported only once. */
function loginProblems(machines: MachineWithPath[]): Problem[] {
  const seen = new Set<string>();
  return listLogins(machines).flatMap(({ path, login }) => {
    if (login === undefined) return [];
    const fields = loginFieldProblems(login, `${path}.`);
    const { host } = login as { host?: string };
    if (host !== undefined && !isHost(host.toLowerCase()))
      fields.push({ path: `${path}.host`, message: `"${host}" is neither an IP address nor a DNS name` });
    const { privateKey: key, privateKeyPassphrase: passphrase, hostKey } = login;
    const keyProblems = hostKey === undefined || seen.has(hostKey) ? [] : hostKeyProblems(`${path}.hostKey`, hostKey);
    const hostProblems = [...fields, ...keyProblems];
    if (hostKey !== undefined) seen.add(hostKey);
    if (key === undefined || seen.has(key)) return hostProblems;
    seen.add(key);
    // If the passphrase is an Output, it may still resolve to undefined, so whether it is set is unknown.
    const given = passphrase === undefined && "privateKeyPassphrase" in login ? undefined : Boolean(passphrase);
    return [...hostProblems, ...sshKeyProblems(key, given, `${path}.privateKey`, `${path}.privateKeyPassphrase`)];
  });
}

/** Reports addresses that other machines cannot use, such as loopback addresses, or that are not in canonical form. */
export function reachProblems(machines: MachineWithPath[]): Problem[] {
  return [...clusterHosts(machines), ...listSecondAddresses(machines)].flatMap(({ path, host }) => {
    const problem = isReachable(host)
      ? addressProblem(host)
      : "is not reachable from other machines; expected: this machine's address on the cluster's network";
    return problem === undefined ? [] : [{ path, message: `"${host}" ${problem}` }];
  });
}

/**
 * Requires an IP address for each node, because neither the API server's advertise address nor the kubelet's node IP
 * can be a DNS name.
 */
export function nodeAddressProblems(machines: MachineWithPath[]): Problem[] {
  return clusterHosts(machines).flatMap(({ path, host }) => {
    if (isIp(host)) return [];
    const fix = path.endsWith(".address")
      ? "also set privateAddress to the node's IP address (SSH keeps using the DNS name)"
      : "use the IP address that the name resolves to";
    return [{ path, message: `"${host}" is a DNS name, but a node needs an IP address; ${fix}` }];
  });
}

/** An IP address or DNS name, with the path of the field that it came from. */
interface HostWithPath {
  path: string;
  host: string;
}

/** The address of each machine inside the cluster. Omits addresses that are invalid or not known yet. */
export function clusterHosts(machines: MachineWithPath[]): HostWithPath[] {
  return machines.flatMap((machine) => {
    // A `privateAddress` that is an Output is present but undefined, and must not fall back to `address`.
    const key = "privateAddress" in machine ? "privateAddress" : "address";
    const host = machine[key];
    return host === undefined || !isHost(host) ? [] : [{ path: `${machine.path}.${key}`, host }];
  });
}

/** The `secondAddress` of each machine. Omits addresses that are invalid or not known yet. */
function listSecondAddresses(machines: MachineWithPath[]): HostWithPath[] {
  return machines.flatMap(({ path, secondAddress: host }) =>
    host === undefined || !isIp(host) ? [] : [{ path: `${path}.secondAddress`, host }],
  );
}

/** Checks that `secondAddress` is an IP address, and not of the same IP family as the machine's primary address. */
function secondProblems(machines: MachineWithPath[]): Problem[] {
  return machines.flatMap((machine) => {
    const second = machine.secondAddress;
    if (second === undefined) return [];
    const problem = (message: string) => [{ path: `${machine.path}.secondAddress`, message: `"${second}" ${message}` }];
    const family = familyOf(second);
    if (family === undefined)
      return problem("is not an IP address; expected: the machine's address in the other IP family");
    const [first] = clusterHosts([machine]);
    if (first === undefined || familyOf(first.host) !== family) return [];
    const key = first.path.replace(/^.*\./, "");
    const other = family === "IPv4" ? "IPv6" : "IPv4";
    return problem(
      `is ${family}, like ${key} "${first.host}"; use the machine's ${other} address, or remove secondAddress`,
    );
  });
}

export function hostKeyProblems(path: string, hostKey: string): Problem[] {
  const message = hostKeyProblem(hostKey);
  return message === undefined ? [] : [{ path, message }];
}

/**
 * Kubernetes allows longer node names, but the value of the `kubernetes.io/hostname` label is limited to 63 characters.
 */
function isMachineName(text: string): boolean {
  return isDnsName(text) && !isIp(text) && text.length <= 63;
}

/** Validates the format of names, addresses and SSH keys, and checks that names and addresses are unique. */
export function placeProblems(machines: MachineWithPath[]): Problem[] {
  const problems = [...loginProblems(machines), ...secondProblems(machines)];
  const names = new Map<string, string>();
  const addresses = new Map<string, string>();
  const unique = (seen: Map<string, string>, value: string, path: string, what: string) => {
    const first = seen.get(plainHost(value));
    const own = path.replace(/\.\w+$/, "");
    if (first === undefined) seen.set(plainHost(value), own);
    else if (first !== own)
      problems.push({
        path,
        message: `${what} "${value}" is already used by ${first}; each machine needs a unique ${what}`,
      });
  };
  for (const { path, ...machine } of machines) {
    if (!isMachineName(machine.name)) {
      problems.push({
        path: `${path}.name`,
        message:
          `"${machine.name}" is not a valid machine name; expected: a lowercase DNS name of at most 63 characters, ` +
          "such as cp-1 or cp-1.example.com",
      });
    }
    unique(names, machine.name, `${path}.name`, "name");
    for (const key of ["address", "privateAddress", "secondAddress"] as const) {
      const address = machine[key];
      if (address === undefined) continue;
      if (!isHost(address) && key !== "secondAddress")
        problems.push({ path: `${path}.${key}`, message: `"${address}" is neither an IP address nor a DNS name` });
      // Check `address` here only if `privateAddress` is set. Otherwise `reachProblems` already checks it.
      if (key === "address" && "privateAddress" in machine && isHost(address) && !isDialable(address))
        problems.push({
          path: `${path}.${key}`,
          message: `"${address}" is not a unicast address; expected: the address that SSH connects to`,
        });
      unique(addresses, address, `${path}.${key}`, "address");
    }
  }
  return problems;
}
