// Downloads and verifies files. curl does the transfer, because it resumes and uses the proxy variables.

import { createHash } from "node:crypto";
import { createReadStream, existsSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { unzipSync } from "fflate";
import { withoutSecrets } from "../../components/util/problems";
import { say, withProgress } from "../lib/output";
import { runTool, type ToolResult } from "../lib/process";
import type { Release } from "./contents";

export async function hashFile(file: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const part of createReadStream(file)) hash.update(part);
  return hash.digest("hex");
}

/** The URL may contain a token, so it is not an argument. A transfer fails only if it stalls. */
function curl(url: string, ...args: string[]): Promise<ToolResult> {
  const limits = ["--connect-timeout", "20", "--speed-limit", "1", "--speed-time", "60"];
  return runTool("curl", ["-fsSL", "--globoff", "--config", "-", ...limits, ...args], {
    input: `url = ${JSON.stringify(url)}\n`,
  });
}

function refuseFailure(what: string, { status, error }: ToolResult): void {
  if (status === 0) return;
  const fix = /\b404\b/.test(error)
    ? "check that this version exists for the architecture, and that a mirror has the file"
    : "check the network and the proxy variables, then run the same command to resume";
  throw new Error(`cannot download ${withoutSecrets(what)}: ${error}; ${fix}`);
}

/** Downloads a file unless `cache` has a file with this checksum, and returns its path. `what` names it in messages. */
export async function download(what: string, url: string, sha256: string, cache: string): Promise<string> {
  const file = join(cache, sha256);
  if (existsSync(file) && (await hashFile(file)) === sha256) return file;
  const part = `${file}.part`;
  const size = (): number => statSync(part, { throwIfNoEntry: false })?.size ?? 0;
  const transfer = (): Promise<ToolResult> =>
    withProgress(curl(url, "--continue-at", "-", "--output", part), () => say(`  ${size() >> 20} MiB`));
  const isResumed = size() > 0;
  let result = await transfer();
  // The server cannot resume, or the earlier part is complete or damaged.
  const cannotResume = result.status === 33 || /\b416\b/.test(result.error);
  if (isResumed && (cannotResume || (result.status === 0 && (await hashFile(part)) !== sha256))) {
    rmSync(part);
    result = await transfer();
  }
  refuseFailure(what, result);
  const found = await hashFile(part);
  if (found !== sha256) {
    rmSync(part);
    throw new Error(`${withoutSecrets(what)} has the SHA-256 ${found}; expected: ${sha256}; the file was not used`);
  }
  renameSync(part, file);
  return file;
}

/** Downloads a release file, and verifies it with its pinned checksum or with upstream's checksum file. */
export async function downloadRelease(release: Release, cache: string): Promise<string> {
  const { url, checksums } = release;
  const name = posix.basename(url);
  const sha256 = checksums === undefined ? release.sha256 : await fetchChecksum(checksums, name);
  if (sha256 === undefined) {
    const source = withoutSecrets(checksums ?? "kubeadm-ha");
    throw new Error(`${source} has no checksum for ${name}; check that this version exists for the architecture`);
  }
  return download(url, url, sha256, cache);
}

/** Reads a file with a single checksum, or with the output of sha256sum with or without a PGP signature. */
async function fetchChecksum(url: string, name: string): Promise<string | undefined> {
  const result = await curl(url);
  refuseFailure(url, result);
  const lines = [...`${result.stdout}`.matchAll(/^([0-9a-f]{64})(?: [ *](\S+))?\r?$/gm)];
  return lines.find(([, , file = name]) => posix.basename(file) === name)?.[1];
}

/** Returns a file from a tar archive, whether or not its path there starts with `./`. */
export async function tarMember(archive: string, member: string): Promise<Buffer | undefined> {
  for (const path of [member, `./${member}`]) {
    const { status, stdout } = await runTool("tar", ["-xOf", archive, path]);
    if (status === 0 && stdout.length > 0) return stdout;
  }
  return undefined;
}

/** Returns one of the binaries in the download `file` of a release. */
export async function extractMember({ url }: Release, file: string, member: string): Promise<Uint8Array> {
  const content = url.endsWith(".zip")
    ? unzipSync(readFileSync(file), { filter: ({ name }) => name === member })[member]
    : await tarMember(file, member);
  if (content === undefined) throw new Error(`${withoutSecrets(url)} does not contain ${member}`);
  return content;
}
