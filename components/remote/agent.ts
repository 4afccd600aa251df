import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import type { Problem } from "../util/problems";

/** The SSH agent sockets that accepted a connection. They are cached, because each check starts a process. */
const reachable = new Set<string>();

/**
 * Reports a problem if SSH_AUTH_SOCK is set but no SSH agent listens there. Every remote Command would then fail,
 * because Pulumi's command provider connects to the agent even if it has a private key.
 */
export function agentProblems(environment: NodeJS.ProcessEnv = process.env): Problem[] {
  const { SSH_AUTH_SOCK: socket = "" } = environment;
  // On Windows, the value is a named pipe and not a socket.
  if (socket === "" || reachable.has(socket) || process.platform === "win32") return [];
  const failure = probeAgent(socket);
  if (failure === undefined) {
    reachable.add(socket);
    return [];
  }
  return [
    {
      path: "SSH_AUTH_SOCK",
      message:
        `"${socket}" ${failure}; Pulumi's command provider connects to this SSH agent before every connection, ` +
        "even if it has a private key; restart the agent, or unset SSH_AUTH_SOCK if you use no agent",
    },
  ];
}

function probeAgent(socket: string): string | undefined {
  try {
    if (!statSync(socket).isSocket()) return "is not a socket";
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === "ENOENT" ? "does not exist" : `is not accessible (${code})`;
  }
  // A component's constructor is synchronous, and Node cannot connect synchronously, so a child process connects.
  const script =
    'require("node:net").connect(process.argv[1]).on("connect", () => process.exit()).on("error", ({ code }) => ' +
    "{ console.log(code); process.exit(1); })";
  const { stdout } = spawnSync(process.execPath, ["-e", script, socket], { encoding: "utf8", timeout: 5_000, env: {} });
  const [code] = /^E[A-Z]+/.exec(stdout ?? "") ?? [];
  return code && `does not accept connections (${code})`;
}
