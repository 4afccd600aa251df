// Finds the SSH keys that the bastion and the machines accept.

import { agentFix } from "../../../components/machine-spec/ssh-agent";
import type { SshLogin, SshRoute } from "../../../components/remote/ssh-files";
import { joinNames } from "../../../components/util/text";
import { loginProblem } from "../check/problems";
import { say } from "../output";
import type { Destination } from "../ssh/config";
import { isBastionError, isKeyError } from "../ssh/errors";
import { offeredHostKey } from "../ssh/ssh";
import { allMachines, type Destinations } from "./destinations";
import type { LoginFlags } from "./flags";
import { refuseMachines, trustedRoutes } from "./host-keys";
import { type Inspected, inspect } from "./inspect";
import {
  agentCandidate,
  type Candidate,
  type Candidates,
  findCandidates,
  identityCandidate,
  type SshKey,
} from "./ssh-keys";

interface ChosenKey extends Pick<Candidate, "name"> {
  key: SshKey;
}

export interface Connected<Result = Inspected> {
  /** In the order of `allMachines`. */
  inspected: Result[];
  key: SshKey;
  proxy?: SshLogin;
  /** The paths of the keys in `key` and `proxy`. Empty with the SSH agent. */
  keyFiles: string[];
}

type Jump = ChosenKey & { proxy: SshLogin };

class RejectedKeys extends Error {}

/** Logs in to all machines and inspects them. Throws one error that lists every machine that cannot be used. */
export function connect(destinations: Destinations, flags: LoginFlags): Promise<Connected> {
  return connectWith(destinations, flags, inspect);
}

/** Like `connect`. `read` returns a result or an error message for each machine. */
export async function connectWith<Result extends object>(
  destinations: Destinations,
  flags: LoginFlags,
  read: (routes: SshRoute[]) => Promise<(Result | string)[]>,
): Promise<Connected<Result>> {
  const { bastion } = destinations;
  const machines = allMachines(destinations);
  const identity = flags.identity === undefined ? [] : [identityCandidate(flags.identity, flags["passphrase-file"])];
  const candidates = identity.length > 0 ? { usable: identity, skipped: [] } : findCandidates(machines, flags);
  if (candidates.usable.length === 0)
    throw new Error(
      [`found no usable SSH key; name a key file with --identity, or ${agentFix}`, ...candidates.skipped].join("\n- "),
    );
  const gateway = bastion && (await trustBastion(bastion, machines, identity, flags));
  const first = gateway && (await connectBastion(gateway.login, gateway.candidates, machines[0]));
  const routes = await trustedRoutes(machines, flags, first?.proxy);
  const logIn = async (jump?: Jump): Promise<Connected<Result>> => {
    let results: (Result | string)[] = [];
    const { name, key } = await chooseKey(jump ? behindBastion(candidates, jump) : candidates, async (key) => {
      results = await read(routes.map(({ login }) => ({ login: { ...login, ...key }, proxy: jump?.proxy })));
      return results.filter((result) => typeof result === "string");
    });
    say(`Logged in with ${name}${jump && jump.name !== name ? `, and to the bastion with ${jump.name}` : ""}.`);
    const keyFiles = [...new Set([name, jump?.name ?? name])].filter((each) => each !== agentCandidate.name);
    return { inspected: results as Result[], key, proxy: jump?.proxy, keyFiles };
  };
  return logIn(first).catch(async (error) => {
    if (!(error instanceof RejectedKeys) || !gateway || first?.name !== agentCandidate.name) throw error;
    // Only the bastion accepts the agent. The machines can use a key file if the bastion accepts a file too.
    const usable = gateway.candidates.usable.filter((each) => each !== agentCandidate);
    const second = await connectBastion(gateway.login, { usable, skipped: [] }, machines[0]).catch(() => undefined);
    if (second === undefined) throw error;
    return logIn(second);
  });
}

/** Returns the bastion's login with a trusted host key, and the keys to try. */
async function trustBastion(
  bastion: Destination,
  machines: Destination[],
  identity: Candidate[],
  flags: LoginFlags,
): Promise<{ login: SshLogin; candidates: Candidates }> {
  const [{ login }] = await trustedRoutes([bastion], flags).catch((error: Error) => {
    throw new Error(`cannot connect to the bastion: ${error.message}`);
  });
  const found = findCandidates([bastion, ...machines], flags);
  const configured = found.usable.filter(({ name }) => bastion.identityFiles?.includes(name));
  return { login, candidates: identity.length > 0 ? { usable: [...identity, ...configured], skipped: [] } : found };
}

async function connectBastion(login: SshLogin, candidates: Candidates, machine: Destination): Promise<Jump> {
  const chosen = await chooseKey(candidates, async (key) => {
    // A bastion may forbid commands, so test the login by forwarding a connection.
    const { stderr } = await offeredHostKey({ login: { ...machine, hostKey: "" }, proxy: { ...login, ...key } });
    if (isBastionError(stderr))
      return [`${stderr.replace(/\.$/, "")}; ${loginProblem({ stderr, proxied: false }).fix}`];
    return /passphrase/.test(stderr) ? [stderr.trim()] : [];
  });
  return { ...chosen, proxy: { ...login, ...chosen.key } };
}

function behindBastion({ usable, skipped }: Candidates, { name, key }: ChosenKey): Candidates {
  // In a stack, a bastion without its own key uses the machines' key.
  if (key.privateKey === undefined)
    return {
      usable: [agentCandidate],
      skipped: ["the bastion needs the SSH agent, so the machines' key must be in the agent too"],
    };
  // Do not prompt for the same passphrase twice.
  return { usable: usable.map((each) => (each.name === name ? { name, load: async () => key } : each)), skipped };
}

/** Returns the first key for which `attempt` returns no errors. Otherwise, throws the errors of the best key. */
async function chooseKey(
  { usable, skipped }: Candidates,
  attempt: (key: SshKey) => Promise<string[]>,
): Promise<ChosenKey> {
  const failures: string[][] = [];
  for (const { name, load } of usable) {
    const key = await load();
    const errors = await attempt(key);
    if (!errors.some(isKeyError)) {
      refuseMachines(errors);
      return { name, key };
    }
    failures.push(errors);
  }
  // If several keys fail equally, prefer the last, because the agent's error can be more specific.
  const [fewest = []] = failures.reverse().sort((a, b) => a.filter(isKeyError).length - b.filter(isKeyError).length);
  const lines = [
    "the SSH login failed; nothing was written:",
    ...fewest.map((error) => `- ${error}`),
    `Tried ${joinNames(usable)}. If the machines need different keys, load all of them into an SSH agent.`,
    ...skipped.map((reason) => `Note: ${reason}`),
  ];
  throw new RejectedKeys(lines.join("\n"));
}
