import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { SshRoute } from "../../components/remote/ssh-files";
import { isProxied, type OwnLogin, onMachine, withEach } from "../ssh";
import type { BackupFacts, EtcdFacts, MachineFacts, Unreachable } from "./facts";

/** Seconds for one machine; what hangs there gives up before. */
const limit = 10;

/** Looks at all machines at once; none keeps the others waiting. */
export async function collectFacts(
  machines: { name: string; ssh: SshRoute | OwnLogin }[],
): Promise<Record<string, MachineFacts | Unreachable>> {
  const text = readFileSync(join(__dirname, "collect-facts.sh"), "utf8");
  const found = await withEach(machines, async ({ name, ssh }): Promise<[string, MachineFacts | Unreachable]> => {
    const { stdout, stderr } = await onMachine(ssh, { text, limit });
    // What it has said counts, however it ended; a login shell may say something, too.
    const told = /^(disk|unit|end)\b/m.test(stdout);
    return [name, told ? factsOf(stdout) : { unreachable: reasonOf(stderr, isProxied(ssh)) }];
  });
  return Object.fromEntries(found);
}

/**
 * ssh(1) says last what it ended for, but for a bastion's reason, which comes before that; a machine's name there is
 * one of a file that is gone by now. What a bastion waits for says nothing of the machine's kernel. Pure.
 */
export function reasonOf(stderr: string, proxied: boolean): string {
  const [last = ""] = stderr.trim().split("\n").slice(-1);
  const [, there] = / open failed: (?:connect failed: )?(.*)/.exec(stderr) ?? [];
  if (there !== undefined) return `${there.trim()}, says its bastion`;
  if (proxied && /banner|no answer within/i.test(last)) return "nothing came by way of its bastion";
  return last.replace(/^ssh: /, "").trim() || "it ended the connection without a word";
}

/** What a machine has printed, as facts. Pure. */
export function factsOf(text: string): MachineFacts {
  const lines = text.split("\n").map((line) => line.split(" "));
  const of = (word: string) => lines.filter(([first]) => first === word).map(([, ...values]) => values);
  const json = (word: string) => parsed(of(word)[0]?.join(" "));
  const [apiServer] = of("apiserver");
  const [virtual] = of("virtual-address");
  return {
    units: of("unit").map(([name, loaded, active, enabled, ours]) => ({
      name: name.replace(/\.service$/, ""),
      loaded,
      active,
      enabled,
      ours: ours === "yes",
    })),
    images: Object.fromEntries(of("image")),
    apiServer: apiServer && {
      status: Number(apiServer[0]),
      seconds: Number(apiServer[1]),
      failed: of("failed").map(([check]) => check),
    },
    loops: Object.fromEntries(of("loop").map(([name, status]) => [name, Number(status)])),
    etcd: etcdOf(json("etcd-status"), json("etcd-members"), json("etcd-health")),
    certificates: of("certificate").flatMap(([file, base64]) => certificateOf(file, base64)),
    backends: of("backend").map(([name, status, check = ""]) => ({ name, status, check })),
    virtualAddress: virtual && { address: virtual[0], here: virtual[1] === "here" },
    disks: of("disk").map(([path, free]) => ({ path, free: Number(free) * 1024 })),
    swap: of("swap").map(([device]) => device),
    backup: backupOf(of("backup").map((words) => words.join(" "))),
    interrupted: of("interrupted").length > 0,
    stopped: of("stopped").length > 0,
    whole: of("end").length > 0,
  };
}

/** Of lines KEY=VALUE. */
function backupOf(lines: string[]): BackupFacts | undefined {
  if (lines.length === 0) return undefined;
  const value = (key: string) => lines.find((line) => line.startsWith(`${key}=`))?.slice(key.length + 1) ?? "";
  const saved = { at: Date.parse(value("saved")), file: value("file"), size: Number(value("size")) };
  return { error: value("error"), saved: value("saved") === "" ? undefined : saved };
}

// biome-ignore lint/suspicious/noExplicitAny: as etcd has it
type Json = any;

/** Half a line may be all that came. */
function parsed(text = ""): Json {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** As etcd's gateway says it: numbers of 64 bits are texts, and what is zero, false or empty is left out. */
function etcdOf(status: Json, list: Json, health: Json): EtcdFacts | undefined {
  if (status?.header === undefined) return undefined;
  return {
    id: status.header.member_id,
    leader: status.leader ?? "0",
    version: status.version,
    size: Number(status.dbSize ?? 0),
    inUse: Number(status.dbSizeInUse ?? 0),
    quota: status.dbSizeQuota === undefined ? undefined : Number(status.dbSizeQuota),
    errors: status.errors ?? [],
    // To have no room is one matter, and to be in a quorum another.
    healthy: health?.health === "true" || /^ALARM NOSPACE/.test(health?.reason),
    members: (list?.members ?? []).map(({ ID, name = "", peerURLs = [], isLearner = false }: Json) => ({
      id: ID,
      name,
      peer: peerURLs[0] ?? "",
      learner: isLearner,
    })),
  };
}

function certificateOf(file: string, base64: string): MachineFacts["certificates"] {
  try {
    const { validFrom, validTo } = new X509Certificate(Buffer.from(base64, "base64"));
    return [{ file, begins: Date.parse(validFrom), expires: Date.parse(validTo) }];
  } catch {
    return [];
  }
}
