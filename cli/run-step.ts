import type { ListedCluster, ListedMachine } from "../components/remote/inventory";
import { renderStep } from "../components/remote/render";
import { shellSources } from "../components/remote/sources";
import type { SshRoute } from "../components/remote/ssh-files";
import { type ScriptKind, stepKinds } from "../components/remote/step-kinds";
import { quote } from "../components/util/shell-words";
import { type CommandResult, type OwnLogin, onMachine, withEach } from "./ssh";
import { hasMember } from "./status/facts";

/** A script that a command runs on machines, by root. */
export interface MachineStep {
  kind: ScriptKind;
  /** Its arguments. Never a secret. */
  args?: string[];
  /** Seconds that it may take there. */
  deadline: number;
}

/** A machine, and how one logs in. */
export interface Reached {
  /** Its name in messages. */
  name: string;
  /** As steps do, or by the user's own ssh(1). */
  ssh: SshRoute | OwnLogin;
}

/** Runs a script on machines, as a step of the program would be; gives what came of it, in their order. */
export function runStep(machines: Reached[], { kind, args = [], deadline }: MachineStep): Promise<CommandResult[]> {
  const { id, script } = stepKinds[kind];
  const sources = shellSources(script);
  return withEach(machines, (machine) => {
    const step = renderStep({ script, sources, input: {}, deadline, remote: { id, instanceId: machine.name } });
    return onMachine(machine.ssh, { text: `set -- ${args.map(quote).join(" ")}\n${step}`, limit: deadline + 20 });
  });
}

/** The machines with a member of etcd; none where it is somebody else's. */
export function membersOf({ machines, etcdEndpoints }: Pick<ListedCluster, "machines" | "etcdEndpoints">) {
  return machines.filter((machine) => hasMember({ listed: machines, etcdEndpoints }, machine));
}

/** The same, for whatever is done to them. Throws where there are none. */
export function ownMembersOf(cluster: ListedCluster): ListedMachine[] {
  const { name, etcdEndpoints } = cluster;
  if (etcdEndpoints !== undefined)
    throw new Error(`the etcd of ${name} is not the stack's: ${etcdEndpoints.join(", ")}; see to it there`);
  return membersOf(cluster);
}

/** What went wrong, each with its machine's name; empty where nothing did. */
export function failures(machines: Reached[], answers: CommandResult[]): string[] {
  return answers.flatMap(({ status, stderr }, i) => {
    if (status === 0) return [];
    const said = /^error: [\s\S]*/m.exec(stderr)?.[0].replace("error: ", "") ?? stderr;
    return `${machines[i].name}: ${said.trim() || `ended with status ${status}`}`;
  });
}
