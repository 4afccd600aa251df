import { X509Certificate } from "node:crypto";
import type { SshRoute } from "../../components/remote/ssh-files";
import { factLines, standalone } from "../facts";
import { driftIn } from "../repair/drift";
import { parseRevision } from "../repair/revision";
import { isProxied, type OwnLogin, onMachine, withEach } from "../ssh";
import type { BackupFacts, EtcdFacts, MachineFacts, Unreachable } from "./facts";

/** The timeout for one machine, in seconds. The checks in collect-facts.sh have shorter timeouts. */
const limit = 10;

/** Inspects the machines in parallel, so that a slow machine does not delay the others. */
export async function collectFacts(
  machines: { name: string; ssh: SshRoute | OwnLogin }[],
): Promise<Record<string, MachineFacts | Unreachable>> {
  const text = standalone("cli/status/collect-facts.sh");
  const found = await withEach(machines, async ({ name, ssh }): Promise<[string, MachineFacts | Unreachable]> => {
    const { stdout, stderr } = await onMachine(ssh, { text, limit });
    // Accept partial output, even if the script failed. Search for lines that collect-facts.sh prints, because a login
    // shell may also print text.
    const hasFacts = /^(disk|unit|end)\b/m.test(stdout);
    return [name, hasFacts ? factsOf(stdout) : { unreachable: reasonOf(stderr, isProxied(ssh)) }];
  });
  return Object.fromEntries(found);
}

/**
 * Extracts the reason for a failed connection from the stderr of ssh. This is the last line, unless a bastion host
 * reported an error earlier. `unreachable` in checks.ts chooses its advice from the returned text. A timeout through a
 * bastion host gets a different text, because the machine may never have accepted the connection.
 */
export function reasonOf(stderr: string, proxied: boolean): string {
  const [last = ""] = stderr.trim().split("\n").slice(-1);
  const [, bastionError] = / open failed: (?:connect failed: )?(.*)/.exec(stderr) ?? [];
  if (bastionError !== undefined) return `${bastionError.trim()} (reported by the bastion host)`;
  if (proxied && /banner|no answer within/i.test(last)) return "no response through the bastion host";
  return last.replace(/^ssh: /, "").trim() || "the connection closed without an error message";
}

/** Parses the output of collect-facts.sh. */
export function factsOf(text: string): MachineFacts {
  const of = factLines(text);
  const etcdSeconds = Math.max(0, ...of("etcd-time").map(([, seconds]) => Number(seconds)));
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
    etcdSeconds,
    certificates: of("certificate").flatMap(([file, base64]) => certificateOf(file, base64)),
    renewalError: of("renewal-error")[0]?.join(" "),
    drift: driftIn(text),
    revision: parseRevision(text),
    duplicates: of("duplicate").map((words) => words.join(" ")),
    idleTimers: of("idle-timer").map(([name]) => name),
    backends: of("backend").map(([name, status, check = ""]) => ({ name, status, check })),
    virtualAddress: virtual && {
      address: virtual[0],
      here: virtual[1] === "here",
      removed: of("virtual-address-removed").length > 0,
      ownMacs: of("own-macs")[0],
      holderMacs: of("holder-mac").flat(),
    },
    disks: of("disk").map(([path, free]) => ({ path, free: Number(free) * 1024 })),
    swap: of("swap").map(([device]) => device),
    backup: backupOf(of("backup").map((words) => words.join(" "))),
    lastSuccess: of("last-success").flat(),
    operations: of("operation").map(([name, ...fix]) => ({ name, fix: fix.join(" ") })),
    whole: of("end").length > 0,
  };
}

/** Parses the KEY=VALUE lines of /var/lib/kubeadm-ha/last-backup, which records the result of the last backup. */
function backupOf(lines: string[]): BackupFacts | undefined {
  if (lines.length === 0) return undefined;
  const value = (key: string) => lines.find((line) => line.startsWith(`${key}=`))?.slice(key.length + 1) ?? "";
  const saved = { at: Date.parse(value("saved")), file: value("file"), size: Number(value("size")) };
  return { error: value("error"), saved: value("saved") === "" ? undefined : saved };
}

// biome-ignore lint/suspicious/noExplicitAny: untyped etcd responses
type Json = any;

/** Returns undefined for invalid JSON, because a timeout can truncate a line. */
function parsed(text = ""): Json {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** etcd's JSON gateway encodes 64-bit numbers as strings, and omits fields that are zero, false or empty. */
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
    // A member with a NOSPACE alarm reports itself as unhealthy, but it is still part of the quorum.
    healthy: health?.health === "true" || /^ALARM NOSPACE/.test(health?.reason),
    overloaded: health === undefined && (status.leader ?? "0") !== "0",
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
    const certificate = new X509Certificate(Buffer.from(base64, "base64"));
    const { validFrom, validTo } = certificate;
    return [{ file, begins: Date.parse(validFrom), expires: Date.parse(validTo), pem: `${certificate}` }];
  } catch {
    return [];
  }
}
