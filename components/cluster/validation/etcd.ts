import { defaultDataDir } from "../../kubeadm/etcd-flags";
import type { ResolvedEtcd } from "../../kubeadm/resolved-options";
import { checks, type Problem } from "../../util/problems";
import { etcdBindProblems } from "./bind-addresses";
import { durationSeconds } from "./options";
import type { ClusterPlan, Paths } from "./plan";
import { variableProblems } from "./pods";

export const optionOfEtcdFlag: Record<string, string> = {
  "heartbeat-interval": "heartbeatInterval",
  "election-timeout": "electionTimeout",
  "quota-backend-bytes": "quotaBackendBytes",
  "auto-compaction-mode": "autoCompactionMode",
  "auto-compaction-retention": "autoCompactionRetention",
  "snapshot-count": "snapshotCount",
  "data-dir": "dataDir",
  // etcd's write-ahead log (WAL) must stay in the data directory. The etcd pod would not mount a different directory,
  // and the cleanup after a failed join would not delete it.
  "wal-dir": "dataDir",
};
/** etcd flags that set a member's name, addresses and certificates. Overriding them would break its membership. */
const identity = new RegExp(
  "^(name|(listen|advertise|initial|experimental-initial)-(?!metrics).*|" +
    "(peer-)?(cert|key|trusted-ca)-file|(peer-)?client-cert-auth|(peer-)?auto-tls|config-file|force-new-cluster.*|" +
    "discovery(-.*)?)$",
);

/**
 * Paths that etcd's systemd unit cannot write to:
 * https://www.freedesktop.org/software/systemd/man/latest/systemd.exec.html#ProtectSystem=
 */
const protectedPaths = /^\/(usr|boot|efi|etc|home|root|run\/user)(\/|$)/;

/** The smallest allowed `quotaBackendBytes`. Even an empty Kubernetes cluster stores several MiB in etcd. */
const minQuota = 64 * 2 ** 20;

/**
 * Directories that cannot be etcd's data directory. They are either managed by kubeadm, kubeadm-ha, the kubelet or
 * containerd, or they do not survive a reboot.
 */
const reservedPaths = /^\/(etc\/kubernetes|var\/lib\/(kubelet|containerd|kubeadm-ha)|dev|proc|run|sys|tmp)(\/|$)/;

export interface EtcdPlan {
  /** The machines of an external etcd. */
  etcd: unknown[];
  options: Pick<ClusterPlan["options"], "etcd" | "patches">;
}

/** Validates the number of external etcd machines, and the settings of both stacked and external etcd. */
export function etcdProblems({ etcd: machines, options }: EtcdPlan, paths: Paths): Problem[] {
  const { problems, check } = checks();
  check(
    [0, 3, 5, 7].includes(machines.length),
    `${paths.machines}etcd`,
    `${machines.length} etcd machine${machines.length === 1 ? "" : "s"}; allowed: 3, 5 or 7, which tolerate 1, 2 or 3 ` +
      "failures, or 0 for stacked etcd (an even number does not improve fault tolerance)",
  );
  options.patches?.forEach(({ target }, i) => {
    check(
      target !== "etcd" || machines.length === 0,
      `${paths.options}patches[${i}].target`,
      `"etcd" cannot be patched, because an external etcd does not run as a static pod; use etcd.extraArgs`,
    );
  });
  const { dataDir = defaultDataDir } = options.etcd ?? {};
  check(
    machines.length === 0 || !protectedPaths.test(dataDir),
    `${paths.options}etcd.dataDir`,
    `"${dataDir}" is not writable for etcd's systemd unit (ProtectSystem=full, ProtectHome=yes); choose a different ` +
      "directory, such as /var/lib/etcd",
  );
  return [
    ...problems,
    ...tuningProblems(options.etcd ?? {}, `${paths.options}etcd.`),
    ...etcdBindProblems(options, paths.options),
  ];
}

/**
 * Validates the etcd settings against etcd's own rules: https://etcd.io/docs/v3.6/tuning/ and
 * https://etcd.io/docs/v3.6/op-guide/configuration/
 */
function tuningProblems(etcd: ResolvedEtcd, prefix: string): Problem[] {
  const { problems, check } = checks(prefix);
  for (const key of ["heartbeatInterval", "electionTimeout", "quotaBackendBytes", "snapshotCount"] as const)
    check((etcd[key] ?? 1) > 0, key, `${etcd[key]} must be greater than 0`);
  const { quotaBackendBytes: quota = minQuota } = etcd;
  check(
    quota <= 0 || quota >= minQuota,
    "quotaBackendBytes",
    `${quota} bytes would fill up before the cluster is ready; allowed: ${minQuota} (64 MiB) or more`,
  );
  const { heartbeatInterval = 100, electionTimeout = 1000, autoCompactionMode: mode } = etcd;
  check(
    electionTimeout <= 0 || electionTimeout >= 5 * heartbeatInterval,
    "electionTimeout",
    `${electionTimeout} ms is too short for a heartbeatInterval of ${heartbeatInterval} ms; it must be at least ` +
      "5 times heartbeatInterval, and 10 times is recommended",
  );
  check(electionTimeout <= 50_000, "electionTimeout", `${electionTimeout} ms is too long; the maximum is 50000 ms`);
  const { autoCompactionRetention: retention } = etcd;
  check(
    (mode === undefined) === (retention === undefined),
    mode === undefined ? "autoCompactionMode" : "autoCompactionRetention",
    "missing; autoCompactionMode and autoCompactionRetention must be set together",
  );
  if (mode !== undefined && retention !== undefined) {
    // etcd parses the number as an int64, and 18 digits always fit.
    const revisions = /^[1-9]\d{0,17}$/.test(retention);
    check(
      mode === "revision" ? revisions : durationSeconds(retention) !== undefined,
      "autoCompactionRetention",
      `"${retention}" is not ` +
        `${mode === "revision" ? "a number of revisions; example: 10000" : "a positive duration; examples: 8h, 30m"}`,
    );
  }
  const { dataDir = defaultDataDir } = etcd;
  check(
    /^(\/[\w.-]+)+$/.test(dataDir) && !/\/\.\.?(\/|$)/.test(dataDir),
    "dataDir",
    `"${dataDir}" must be an absolute path that contains only letters, digits, dots, hyphens and underscores; ` +
      "example: /var/lib/etcd",
  );
  check(
    !reservedPaths.test(dataDir),
    "dataDir",
    `"${dataDir}" is used by other software or does not survive a reboot; use a directory such as /var/lib/etcd`,
  );
  for (const flag of Object.keys(etcd.extraArgs ?? {})) {
    const own = optionOfEtcdFlag[flag];
    check(own === undefined, `extraArgs.${flag}`, `cannot be set as a flag; use ${own} instead`);
    check(!identity.test(flag), `extraArgs.${flag}`, "would override etcd's membership or TLS settings; remove it");
  }
  for (const name of Object.keys(etcd.extraEnvs ?? {})) {
    // etcd exits if the same setting is given both as an environment variable and as a flag.
    const flag = name
      .replace(/^ETCD_/, "")
      .toLowerCase()
      .replaceAll("_", "-");
    const option = optionOfEtcdFlag[flag] ?? `extraArgs.${flag}`;
    check(!name.startsWith("ETCD_"), `extraEnvs.${name}`, `sets an etcd flag; use ${option} instead`);
  }
  return [...problems, ...variableProblems(etcd.extraEnvs ?? {}, `${prefix}extraEnvs`)];
}
