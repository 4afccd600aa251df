import { X509Certificate } from "node:crypto";
import type { SshRoute } from "../../../components/remote/ssh-files";
import { collect, factLines, isComplete } from "../facts/collect";
import type { Json } from "../json";
import { explainFailure } from "../ssh/errors";
import { isProxied, type OwnLogin, withEach } from "../ssh/ssh";
import { parseRevision } from "../stack/revision";
import { driftIn, overridesIn } from "./drift";
import type { BackupFacts, EtcdFacts, MachineFacts, Unreachable } from "./facts";

/** Inspects the machines in parallel, so that a slow machine does not delay the others. `limit` is in seconds. */
export async function collectFacts(
  machines: { name: string; ssh: SshRoute | OwnLogin }[],
  limit?: number,
): Promise<Record<string, MachineFacts | Unreachable>> {
  const found = await withEach(machines, async ({ name, ssh }): Promise<[string, MachineFacts | Unreachable]> => {
    const { stdout, stderr } = await collect(ssh, "health", { limit });
    // Accept partial output, even if the script failed. Search for lines that health.sh prints, because a login
    // shell may also print text.
    const hasFacts = /^(disk|unit|end)\b/m.test(stdout);
    return [name, hasFacts ? parseMachineFacts(stdout) : { unreachable: explainFailure(stderr, isProxied(ssh)) }];
  });
  return Object.fromEntries(found);
}

/** Parses the output of health.sh. */
export function parseMachineFacts(text: string): MachineFacts {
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
    etcd: parseEtcd(json("etcd-status"), json("etcd-members"), json("etcd-health")),
    etcdSeconds,
    certificates: of("certificate").flatMap(([file, base64]) => parseCertificate(file, base64)),
    renewalError: of("renewal-error")[0]?.join(" "),
    drift: driftIn(text),
    overrides: overridesIn(text),
    hostname: of("hostname")[0]?.[0],
    revision: parseRevision(text),
    duplicates: of("duplicate").map((words) => words.join(" ")),
    idleTimers: of("idle-timer").map(([name]) => name),
    backends: of("backend").map(([name, status, check = ""]) => ({ name, status, check })),
    proxyServers: of("proxy-server").map((words) => words.join(" ")),
    virtualAddress: virtual && {
      address: virtual[0],
      here: virtual[1] === "here",
      removed: of("virtual-address-removed").length > 0,
      ownMacs: of("own-macs")[0],
      holderMacs: of("holder-mac").flat(),
    },
    disks: of("disk").map(([path, free]) => ({ path, free: Number(free) * 1024 })),
    swap: of("swap").map(([device]) => device),
    backup: parseBackup(of("backup").map((words) => words.join(" "))),
    lastSuccess: of("last-success").flat(),
    operations: of("operation").map(([name, ...fix]) => ({ name, fix: fix.join(" ") })),
    whole: isComplete(text),
  };
}

/** Parses the KEY=VALUE lines of /var/lib/kubeadm-ha/last-backup, which records the result of the last backup. */
function parseBackup(lines: string[]): BackupFacts | undefined {
  if (lines.length === 0) return undefined;
  const value = (key: string) => lines.find((line) => line.startsWith(`${key}=`))?.slice(key.length + 1) ?? "";
  const saved = { at: Date.parse(value("saved")), file: value("file"), size: Number(value("size")) };
  return { error: value("error"), saved: value("saved") === "" ? undefined : saved };
}

/** Returns undefined for invalid JSON, because a timeout can truncate a line. */
function parsed(text = ""): Json {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** etcd's JSON gateway encodes 64-bit numbers as strings, and omits fields that are zero, false or empty. */
function parseEtcd(status: Json, list: Json, health: Json): EtcdFacts | undefined {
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

function parseCertificate(file: string, base64: string): MachineFacts["certificates"] {
  try {
    const certificate = new X509Certificate(Buffer.from(base64, "base64"));
    const { validFrom, validTo } = certificate;
    return [{ file, begins: Date.parse(validFrom), expires: Date.parse(validTo), pem: `${certificate}` }];
  } catch {
    return [];
  }
}
