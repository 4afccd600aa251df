// Converts the lists of machines and --bastion into the addresses, ports and users of the machines.

import { userInfo } from "node:os";
import { loginFieldProblems } from "../../../components/machine-spec/checks";
import { isHost, isIp } from "../../../components/util/addresses";
import { clusterSizes } from "../../../components/util/quorum";
import { type Destination, type NamedHost, resolveHost } from "../ssh/config";
import type { MachineFlags } from "./flags";

export interface Destinations {
  controlPlanes: Destination[];
  workers: Destination[];
  loadBalancers?: Destination[];
  etcd?: Destination[];
  bastion?: Destination;
}

type Lists = Pick<MachineFlags, "ssh" | "workers" | "load-balancers" | "etcd" | "bastion">;
type Role = Exclude<keyof Destinations, "bastion">;

export function allMachines({ controlPlanes, workers, loadBalancers = [], etcd = [] }: Destinations): Destination[] {
  return [...controlPlanes, ...workers, ...loadBalancers, ...etcd];
}

/** Groups results that are in the order of `allMachines`. */
export function byRole<Result>(destinations: Destinations, results: Result[]): Record<Role, Result[]> {
  const rest = [...results];
  const take = (role: Role): Result[] => rest.splice(0, destinations[role]?.length ?? 0);
  return {
    controlPlanes: take("controlPlanes"),
    workers: take("workers"),
    loadBalancers: take("loadBalancers"),
    etcd: take("etcd"),
  };
}

export function resolveDestinations(flags: Lists): Destinations {
  const named = parseList("--ssh", flags.ssh ?? []);
  if (!clusterSizes.includes(named.length))
    throw new Error(
      `--ssh must list 3, 5 or 7 control-plane nodes, but lists ${named.length}; example: ` +
        "--ssh admin@192.0.2.11,192.0.2.12,192.0.2.13",
    );
  return resolveAll(named, flags);
}

/** `named` has the control-plane nodes. */
export function resolveAll(named: NamedHost[], flags: Lists): Destinations {
  const options = flags.bastion === undefined ? [] : ["-o", "ProxyJump=none"];
  const controlPlanes = named.map((host) => resolve(host, "root", options));
  const [{ user }] = controlPlanes;
  const [workers, loadBalancers, etcd] = (["workers", "load-balancers", "etcd"] as const).map((flag) =>
    parseList(`--${flag}`, flags[flag] ?? [], named[0].user).map((host) => resolve(host, user, options)),
  );
  const lists = {
    controlPlanes,
    workers,
    ...(flags["load-balancers"] && { loadBalancers }),
    ...(flags.etcd && { etcd }),
  };
  const machines = allMachines(lists);
  const all = machines.map(({ host, port }) => `${host} port ${port}`);
  const twice = all.find((each, i) => all.indexOf(each) !== i);
  if (twice !== undefined) throw new Error(`${twice} is listed twice; list each machine once`);
  const bastion =
    flags.bastion === undefined
      ? findJumpHost(machines)
      : resolve(parseHost("--bastion", flags.bastion), user, options);
  return { ...lists, bastion };
}

function findJumpHost(machines: Destination[]): Destination | undefined {
  const [{ host, proxyJump }] = machines;
  const fix = "a stack has one bastion for all machines; name it with --bastion";
  const other = machines.find((machine) => machine.proxyJump !== proxyJump);
  if (other !== undefined)
    throw new Error(
      `ProxyJump is ${proxyJump ?? "none"} for ${host}, but ${other.proxyJump ?? "none"} for ${other.host}; ${fix}`,
    );
  if (proxyJump === undefined) return undefined;
  const bastion = proxyJump.includes(",") ? undefined : resolve(parseHost("ProxyJump", proxyJump), userInfo().username);
  if (bastion === undefined || bastion.proxyJump !== undefined)
    throw new Error(`ProxyJump ${proxyJump} leads through several jump hosts; ${fix}`);
  return bastion;
}

function resolve(named: NamedHost, defaultUser: string, options?: string[]): Destination {
  const destination = resolveHost(named, defaultUser, options);
  if (!isHost(destination.host))
    throw new Error(
      `"${destination.host}" is neither an IP address nor a DNS name; set HostName for ${named.name} in ~/.ssh/config`,
    );
  // This is not an error, because the host may also be reachable directly. FreeIPA sets a ProxyCommand for all hosts.
  if (destination.proxyCommand !== undefined)
    process.stderr.write(
      `warning: ignoring the ProxyCommand for ${named.name}, because Pulumi cannot use it; for a jump host, use ProxyJump or --bastion\n`,
    );
  return destination;
}

/** A user applies to the following hosts too. */
function parseList(flag: string, values: string[], user?: string): NamedHost[] {
  const list: NamedHost[] = [];
  for (const entry of values.flatMap((value) => value.split(",")))
    list.push(parseHost(flag, entry.trim(), list.at(-1)?.user ?? user));
  return list;
}

export function parseHost(source: string, text: string, inheritedUser?: string): NamedHost {
  const [, user = inheritedUser, rest] = /^(?:(.*)@)?(.*)$/s.exec(text) as string[];
  const [, name = "", port]: string[] = isIp(rest)
    ? [rest, rest]
    : (/^\[(.*)\](?::(\d+))?$/.exec(rest) ?? /^([^:]*)(?::(\d+))?$/.exec(rest) ?? []);
  const named = { name, user, port: port === undefined ? undefined : Number(port) };
  if (!(isIp(name) || /^\w[\w.-]*$/.test(name)) || loginFieldProblems(named, "").length > 0)
    throw new Error(
      `${source}: "${text}" is not of the form [USER@]HOST[:PORT]; examples: admin@192.0.2.11, [2001:db8::11]:2222`,
    );
  return named;
}
