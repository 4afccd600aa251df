import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { accessSync, constants, createReadStream, existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { ListedMachine } from "../../components/remote/inventory";
import type { Command } from "../command";
import { failures, ownMembersOf } from "../run-step";
import { onMachine, privateDirectory, withEach } from "../ssh";
import { clusterOfStack, clusterOptions } from "../stack";
import { collectFacts } from "../status/collect-facts";
import { isReachable } from "../status/facts";
import { affectedMachines, all, phase, rollBackMachines, say, succeed, tryPhase, undo } from "./phases";

const usage = `usage: kubeadm-ha restore FILE [--identity KEY] [--yes] [--stack STACK] [--cluster NAME]
       kubeadm-ha restore --survivor MACHINE [--stack STACK] [--cluster NAME]
       kubeadm-ha restore --undo [--stack STACK] [--cluster NAME]

Has every member of etcd go back to a backup: what was written since is gone. Without --yes the backup is checked by all
machines, and nothing is changed. The API is away meanwhile; pods run on. The same command goes on with a run that was
interrupted.

  --identity KEY       the file with the private key of age that opens FILE
  --yes                roll the cluster back
  --survivor MACHINE   no backup: go on with what this machine's member has, after the majority was lost for good
  --undo               no backup: all machines go back to what they had before a restore that was interrupted
  --stack STACK        the stack; by default the one that is selected
  --cluster NAME       the cluster, where the stack has several

Exit status: 0 where it is done, 1 where all went back to what was there, 2 where it was refused or is not through.
`;

/** Rolls a cluster back to a backup, or goes on with one member of etcd. */
export const restore: Command = {
  summary: "roll the cluster back to a backup, or go on with one member of etcd",
  usage,
  async run(args) {
    const text = { type: "string" } as const;
    const { values, positionals } = parseArgs({
      args,
      options: {
        identity: text,
        survivor: text,
        ...clusterOptions,
        yes: { type: "boolean" },
        undo: { type: "boolean" },
      },
      allowPositionals: true,
    });
    const [file] = positionals;
    const asked = [...positionals, values.survivor, values.undo].filter((each) => each !== undefined);
    if (asked.length !== 1)
      throw new Error("expected the file of one backup, --survivor or --undo; see 'kubeadm-ha restore --help'");
    const cluster = await clusterOfStack(values);
    const members = ownMembersOf(cluster);
    if (values.survivor !== undefined) return survive(members, values.survivor);
    if (values.undo) return undo(cluster.machines, members);
    return rollBack(cluster.machines, members, opened(file, values.identity), values.yes ?? false);
  },
};

async function survive(members: ListedMachine[], name: string): Promise<number> {
  const survivor = members.filter((machine) => machine.name === name);
  if (survivor.length === 0) throw new Error(`"${name}" has no member of etcd; expected one of: ${namesOf(members)}`);
  // It would go on with what it has, and the majority, which may have more, would end.
  const others = members.filter((machine) => machine.name !== name);
  const found = await collectFacts(others);
  const well = others.filter((machine) => {
    const other = found[machine.name];
    return isReachable(other) && other.etcd?.healthy;
  });
  if (well.length > 0)
    throw new Error(`etcd has a quorum, with ${namesOf(well)}; 'pulumi up' replaces what is lost; nothing was touched`);
  say(`going on with the member of ${name} alone`);
  await all(survivor, { kind: "survive", deadline: 900 });
  say(`done; now have 'pulumi up' replace the other machines`);
  return 0;
}

/** The phases of restore.sh. Until an API server answers with the backup, a failure has all of them go back. */
async function rollBack(
  machines: ListedMachine[],
  members: ListedMachine[],
  path: string,
  yes: boolean,
): Promise<number> {
  const groups = affectedMachines(machines, members);
  const { external, controlPlanes, all: concerned } = groups;

  say(`bringing the backup to ${namesOf(concerned)}`);
  let initial: string[] | undefined;
  try {
    await phase(concerned, "room", `${statSync(path).size}`);
    await send(concerned, path);
    initial = (await phase(concerned, "check")).map((answer) => answer.trim()).filter(Boolean);
  } finally {
    if (!yes || initial === undefined) await tryPhase(concerned, "forget");
  }
  if (!yes) {
    say("the backup is whole, and of this cluster; nothing was changed: --yes rolls the cluster back to it");
    return 0;
  }
  // Each of them, for one may be lost before it is asked for that.
  const noted = await succeed(controlPlanes, "remember");
  if (noted.length === 0) say("note: the API does not answer: the cluster will know of its machines what it knew then");
  // Clients have seen what an earlier try has put in place: there is no way back to what was before that.
  if ((await phase(controlPlanes, "answered")).some((said) => said.trim() === "answered")) {
    await phase(members, "seen");
    await phase(controlPlanes, "begin");
  }
  try {
    say("stopping the API servers and etcd");
    await phase(concerned, "stop");
    say("putting the backup in place");
    // Microseconds since 1970: no cluster writes more often.
    await phase(members, "put", initial.join(","), randomUUID(), `${Date.now() * 1000}`);
    await phase(members, "serve");
  } catch (error) {
    say(`error: ${(error as Error).message}\ngoing back to what was there`);
    await rollBackMachines(groups);
    return 1;
  }
  const answers = await tryPhase(controlPlanes, "answer");
  for (const each of failures(controlPlanes, answers)) say(`note: ${each}`);
  const up = controlPlanes.filter((_, i) => answers[i].status === 0);
  if (up.length === 0) {
    say("error: no API server comes up with the backup");
    // One that cannot be reached now may have answered others.
    if (answers.some(({ status }) => status === 255)) throw new Error("run the same command again, or with --undo");
    return (await undo(machines, members)) === 0 ? 1 : 2;
  }
  await succeed(members, "seen", say);
  const teller = up.find((machine) => noted.includes(machine));
  if (teller)
    await phase([teller], "recall").catch(({ message }) => {
      throw new Error(`${message}\nthe backup is in place, and nothing acts by it yet: run the same command again`);
    });
  say("starting controllers and kubelets anew");
  const act = await succeed([...up, ...external], "act", say);
  for (const { name } of controlPlanes.filter((machine) => !act.includes(machine)))
    say(`note: what was stopped on ${name} stays so: have another machine take its place, or the same one anew`);
  // One that is away reads the API anew when it comes back.
  await succeed(
    machines.filter(({ role }) => role === "worker"),
    "act",
    say,
  );
  say("the cluster is as it was when the backup was made");
  return 0;
}

async function send(machines: ListedMachine[], path: string): Promise<void> {
  const folder = "/var/lib/kubeadm-ha/restore";
  // What follows on standard input is the backup.
  const text = `umask 077 && mkdir -p ${folder} && exec cat >${folder}/backup.tar.gz || exit\n`;
  const answers = await withEach(machines, (machine) =>
    onMachine(machine.ssh, { text, limit: 24 * 3600, content: createReadStream(path) }),
  );
  const wrong = failures(machines, answers);
  if (wrong.length > 0) throw new Error(`every machine is needed, and nothing was changed:\n${wrong.join("\n")}`);
}

/** The backup in plain: FILE itself, or a file that goes with this process. */
function opened(file: string, identity?: string): string {
  if (!existsSync(file)) throw new Error(`there is no ${file}`);
  if (!statSync(file).isFile()) throw new Error(`${file} is no file; expected: one backup`);
  accessSync(file, constants.R_OK);
  if (!file.endsWith(".age")) return file;
  if (identity === undefined) throw new Error(`${file} is encrypted; name the file with its private key by --identity`);
  const path = join(privateDirectory(), "backup.tar.gz");
  const { status, stderr, error } = spawnSync("age", ["--decrypt", "--identity", identity, "--output", path, file]);
  if (error) throw new Error("age is not in the PATH, and the backup is encrypted by it");
  if (status !== 0) throw new Error(`${file} cannot be opened: ${`${stderr}`.trim()}`);
  return path;
}

const namesOf = (machines: ListedMachine[]) => machines.map(({ name }) => name).join(", ");
