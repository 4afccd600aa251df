// Finds and reads all machines of a cluster that kubeadm-ha created, starting at one control-plane node.

import { parse } from "yaml";
import { poolPatchFile } from "../../../components/kubeadm/pool-kubelet";
import { hostKeyProblems, loginFieldProblems } from "../../../components/machine-spec/checks";
import type { SavedSettings } from "../../../components/recovery/format";
import type { SshLogin, SshRoute } from "../../../components/remote/ssh-files";
import { isHost } from "../../../components/util/addresses";
import { sshPort } from "../../../components/util/ports";
import { visible } from "../../../components/util/problems";
import { parseSettings, type Texts } from "../../lib/backups/archive";
import { collect, decodeFacts, isComplete } from "../../lib/facts/collect";
import type { NodeFacts } from "../../lib/facts/node";
import type { LoginFlags } from "../../lib/login/flags";
import { loginError, refuseMachines, trustedRoutes } from "../../lib/login/host-keys";
import { isSameCertificate } from "../../lib/new-stack/keys";
import { unless } from "../../lib/new-stack/settings";
import { isKeyError } from "../../lib/ssh/errors";
import { lookUpHost, withKnownHosts } from "../../lib/ssh/known-hosts";
import { withEach } from "../../lib/ssh/ssh";
import { type ClusterFacts, clusterFacts } from "../facts";
import { type Listed, listMachines } from "./machine-list";

/** A machine that the user has named. */
export interface Contact {
  ssh: SshRoute;
  facts: NodeFacts;
}

export interface Surveyed extends Listed {
  ssh: SshRoute;
  /** The output of facts/files.sh. Empty if the machine is absent. */
  files: Texts;
  /** The reason why the machine cannot be taken over now. */
  absent?: string;
}

export interface Survey {
  machines: Surveyed[];
  /** The files of the node that the user has named. */
  files: Texts;
  /** The newest copy of the settings. */
  copy?: SavedSettings;
  /** Undefined if the API does not respond. */
  cluster?: ClusterFacts;
}

const copyFile = "recovery/settings/settings.json";

export function newestFirst(all: Texts[]): Texts[] {
  const timeOf = (files: Texts): number => Number(files["recovery/settings/time"] ?? 0);
  return [...all].sort((a, b) => timeOf(b) - timeOf(a));
}

/** `contacts` has a control-plane node, followed by the machines of --load-balancers. */
export async function survey(contacts: Contact[], flags: LoginFlags): Promise<Survey> {
  const [{ ssh }] = contacts;
  const [{ files, absent }, answer] = await Promise.all([readFiles(ssh), collect(ssh, "node", { args: ["cluster"] })]);
  if (absent !== undefined) throw new Error(absent);
  if (files["pki/apiserver.crt"] === undefined)
    throw new Error(`${ssh.login.host} is a worker; expected: the address of a control-plane node`);
  const cluster = clusterFacts(answer.stdout);
  const from = async (text?: string): Promise<Survey> => {
    const copy = text === undefined ? undefined : parseSettings(text, `/var/lib/kubeadm-ha/${copyFile}`);
    if (copy === undefined && cluster === undefined)
      throw new Error(
        `${ssh.login.host} has no copy of the settings, and the API does not respond there: ${answer.stderr}`,
      );
    // Only this certificate mode allows an etcd that the user manages, to which there may be no SSH access.
    const mayBeForeign = copy === undefined && files["pki/ca.key"] === undefined;
    const isKnown = ({ entry }: Listed): boolean =>
      flags["accept-new-host-keys"] ||
      lookUpHost(withKnownHosts({ ...ssh.login, host: entry.address }), flags["known-hosts"]).keys.length > 0;
    const withEtcdIf = <Each extends Listed>(all: Each[], test: (each: Each) => boolean): Each[] =>
      !mayBeForeign || all.some((each) => each.role === "etcd" && test(each))
        ? all
        : all.filter(({ role }) => role !== "etcd");
    const routed = await connectToMachines(withEtcdIf(listMachines(copy, cluster), isKnown), contacts, flags);
    const all = await withEach(routed, (machine) => readMachine(machine, files));
    const machines = withEtcdIf(all, (each) => each.absent === undefined);
    refuseMachines(machines.flatMap(({ absent = "" }) => (isKeyError(absent) ? [absent] : [])));
    return { machines: withPoolKubelets(machines, copy), files, copy, cluster };
  };
  const first = await from(files[copyFile]);
  const [newest] = newestFirst([files, ...first.machines.map((machine) => machine.files)]);
  return newest[copyFile] === files[copyFile] ? first : from(newest[copyFile]);
}

/** A host key from the copy is trusted, because the copy was read over a verified connection. */
async function connectToMachines(
  found: Listed[],
  [first, ...balancers]: Contact[],
  flags: LoginFlags,
): Promise<(Listed & { ssh: SshRoute })[]> {
  const { login, proxy } = first.ssh;
  const listed: Listed[] = [
    ...found.filter(({ role }) => role !== "load-balancer" || balancers.length === 0),
    ...balancers.map(
      ({
        ssh: {
          login: { host, user, port, hostKey },
        },
      }): Listed => ({ role: "load-balancer", entry: { address: host, user, port, hostKey } }),
    ),
  ];
  // The user's login replaces the recorded one, whose account may be lost with the state.
  const { user: former = "root" } = found.find(({ entry }) => entry.name === first.facts.node)?.entry ?? {};
  const logins = listed.map(({ entry: { address: host, hostKey, user = "root", port = sshPort } }): SshLogin => {
    const own = hostKey === undefined ? {} : { port, user: user === former ? login.user : user };
    // These values become lines of an ssh_config.
    if (!isHost(host) || [...loginFieldProblems(own, ""), ...(hostKey ? hostKeyProblems("", hostKey) : [])].length > 0)
      throw new Error(
        `the cluster lists an invalid SSH login for "${visible(`${host}`)}"; try a different control-plane node`,
      );
    return { ...login, ...own, host, hostKey: hostKey ?? "" };
  });
  const unknown = logins.filter((_, i) => listed[i].entry.hostKey === undefined);
  for (const [i, route] of (await trustedRoutes(unknown.map(withKnownHosts), flags, proxy)).entries())
    unknown[i].hostKey = route.login.hostKey;
  return listed.map((machine, i) => {
    const { user, port, hostKey } = logins[i];
    const entry = {
      ...machine.entry,
      user: unless(user, login.user),
      port: unless(port, sshPort),
      hostKey: hostKey.trim(),
    };
    return { ...machine, entry, ssh: { login: logins[i], proxy } };
  });
}

async function readMachine(machine: Listed & { ssh: SshRoute }, own: Texts): Promise<Surveyed> {
  const { role, entry, ssh } = machine;
  const { files, absent } = await readFiles(ssh);
  const has = (marker: string, ca: string): boolean => marker in files && isSameCertificate(files[ca], own[ca]);
  const belongs = {
    "control-plane": has("member", "pki/ca.crt"),
    worker: has("member", "pki/ca.crt"),
    etcd: has("etcd", "pki/etcd/ca.crt"),
    "load-balancer": "load-balancer" in files,
  }[role];
  const name =
    entry.name ?? /--name=(\S+)/.exec(files["etcd.service"] ?? "")?.[1] ?? files["load-balancer"]?.split("\n")[0];
  const named = { ...machine, entry: { name, ...entry } };
  return belongs
    ? { ...named, files }
    : { ...named, files: {}, absent: absent ?? "the machine is not part of this cluster" };
}

/** A pool that the copy lacks gets the kubelet settings that one of its workers runs with. */
function withPoolKubelets(machines: Surveyed[], copy?: SavedSettings): Surveyed[] {
  const saved = new Set(copy?.config.machines.workerPools?.map(({ name }: { name: string }) => name));
  const path = `patches/${poolPatchFile}`;
  const patches = new Map(machines.flatMap(({ pool, files }) => (path in files ? [[pool?.name, files[path]]] : [])));
  return machines.map((machine) => {
    const { pool } = machine;
    const patch = patches.get(pool?.name);
    if (pool === undefined || patch === undefined || saved.has(pool.name)) return machine;
    return { ...machine, pool: { ...pool, kubelet: parse(patch, { version: "1.1" }) } };
  });
}

async function readFiles(ssh: SshRoute): Promise<Pick<Surveyed, "files" | "absent">> {
  const { stdout, stderr } = await collect(ssh, "files");
  return isComplete(stdout) ? { files: decodeFacts(stdout, "file") } : { files: {}, absent: loginError(ssh, stderr) };
}
