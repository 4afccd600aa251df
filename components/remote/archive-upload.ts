import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import { text } from "node:stream/consumers";
import { memoize } from "../util/memoize";
import { visible } from "../util/problems";
import { type Archive, getArchive } from "./archive";
import { commandLine, renderStep } from "./render";
import { shellSources, sourcesFingerprint } from "./sources";
import { type SshRoute, sshFiles } from "./ssh-files";
import { stepKinds } from "./step-kinds";
import { stripUnusedHelpers } from "./strip";

const { id, script } = stepKinds.storeArchive;
/** The time limit for one upload, in seconds. */
const deadline = 40;

/** Copies the script archive to a machine with the local ssh(1). Returns the reason if that fails. */
export function uploadArchive(route: SshRoute): Promise<string | undefined> {
  return runUpload(route).catch((error: Error) => error.message);
}

const renderStore = memoize(({ text: archive }: Archive) => {
  const remote = { id, instanceId: "any machine" };
  return renderStep({ script, sources: shellSources(script), input: { archive }, deadline, remote });
});

async function runUpload({ login, proxy }: SshRoute): Promise<string | undefined> {
  const archive = getArchive();
  const command = commandLine(login.user, deadline, [script, archive.sha256], sourcesFingerprint(shellSources(script)));
  const runner = "remote/upload-archive.sh";
  const sources = stripUnusedHelpers(shellSources(runner));
  const local = renderStep({ script: runner, sources, input: sshFiles(login, proxy), deadline });
  // Without --norc, bash reads ~/.bashrc because its standard input is a socket.
  const child = spawn("bash", ["--norc", "-s", "--", command], { stdio: ["pipe", "ignore", "pipe", "pipe"] });
  const [stdin, , stderr, step] = child.stdio as unknown as Socket[];
  // The end of the update must not wait for an unreachable machine that no step needs any more.
  for (const each of [child, stdin, stderr, step]) each.unref();
  // If ssh exits before it has read its input, the exit status reports the failure.
  stdin.on("error", () => {}).end(local);
  step.on("error", () => {}).end(renderStore(archive));
  const [[status], errors] = await Promise.all([once(child, "exit"), text(stderr)]);
  if (status === 0) return undefined;
  // An address may be a secret.
  const message = [login, proxy ?? login].reduce((all, { host }) => all.replaceAll(host, "[address]"), errors);
  return visible(message.trim().replaceAll(/\s+/g, " ").slice(-500)) || `ssh exited with status ${status}`;
}
