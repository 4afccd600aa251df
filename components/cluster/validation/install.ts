import { InstallMode, type InstallOptions } from "../../host/options";
import { fingerprint } from "../../host/software-files";
import type { PlainValues } from "../../machine-spec/plain-values";
import { isHttpAddress } from "../../util/addresses";
import { type Check, checks, type Problem } from "../../util/problems";
import { proxyProblems } from "../../util/proxy";
import type { Paths } from "./plan";
import { registryChecks } from "./registries";

/** For each install mode, the `install` options that are valid only in that mode. */
const keysByMode: Record<InstallMode, (keyof InstallOptions)[]> = {
  bundle: ["source", "sha256"],
  packages: [
    "repository",
    "keyFingerprint",
    "keyUrl",
    "containerd",
    "containerdVersion",
    "containerdRepository",
    "containerdKeyFingerprint",
    "containerdKeyUrl",
    "selinuxPermissive",
    "etcdArchive",
    "etcdArchiveSha256",
  ],
  preinstalled: [],
};

/** Options that configure containerd. They apply only if kubeadm-ha installs containerd. */
const keysOfContainerd = ["registryMirrors", "registries"] as const;

export interface InstallPlan {
  /** The machines of an external etcd. */
  etcd: unknown[];
  options: { install?: PlainValues<InstallOptions> };
}

export function installProblems({ etcd, options: { install } }: InstallPlan, paths: Paths): Problem[] {
  if (!install) return [];
  const { problems, check } = checks(`${paths.options}install.`);
  for (const mode of Object.values(InstallMode).filter((other) => other !== install.mode)) {
    for (const key of keysByMode[mode])
      check(install[key] === undefined, key, `does not apply in mode ${install.mode}; remove it, or set mode: ${mode}`);
  }
  if (install.mode === InstallMode.Bundle) bundleChecks(install, check);
  if (install.mode === InstallMode.Packages) {
    packageChecks(install, check);
    archiveChecks(install, etcd.length > 0, check);
  }
  for (const key of keysOfContainerd)
    check(
      install[key] === undefined || install.mode !== InstallMode.Preinstalled,
      key,
      "does not apply in mode preinstalled, where you configure containerd yourself; remove it, or set mode to " +
        "packages or bundle",
    );
  registryChecks(install, check);
  extraPackageChecks(install.extraPackages, check);
  return [...problems, ...proxyProblems(install.proxy, `${paths.options}install.proxy`)];
}

/** These packages would replace or restart the node's software outside of a rollout. */
const nodePackages = ["containerd", "containerd.io", "docker-ce", "docker.io", "kubeadm", "kubelet", "moby-engine"];

export function extraPackageChecks(packages: string[] | undefined, check: Check): void {
  packages?.forEach((name, i) => {
    // apt would remove a package whose name is followed by a hyphen, and dnf would install a file.
    check(
      /^[A-Za-z0-9][\w.+-]*[\w+]$/.test(name) && !/\.(deb|rpm)$/.test(name),
      `extraPackages[${i}]`,
      `"${name}" is not a package name; expected: one name without a version, such as open-iscsi`,
    );
    check(
      !nodePackages.includes(name),
      `extraPackages[${i}]`,
      `"${name}" would install a container runtime or Kubernetes beside the node's own; remove it`,
    );
  });
}

function bundleChecks({ source = "", sha256 = "" }: PlainValues<InstallOptions>, check: Check): void {
  check(isPathOrUrl(source), "source", `"${source}" must be an absolute directory path or an http(s) URL`);
  check(
    isSha256(sha256),
    "sha256",
    `"${sha256}" is not a SHA-256 checksum; expected: the 64 hex digits that 'sha256sum SHA256SUMS' prints`,
  );
}

function archiveChecks(
  { etcdArchive: source, etcdArchiveSha256: sha256 }: PlainValues<InstallOptions>,
  external: boolean,
  check: Check,
) {
  if (source === undefined && sha256 === undefined) return;
  check(external, "etcdArchive", "applies only to external etcd machines, and none are configured; remove it");
  check(
    source !== undefined && isPathOrUrl(source),
    "etcdArchive",
    `"${source ?? ""}" must be an absolute file path or an http(s) URL`,
  );
  check(
    sha256 !== undefined && isSha256(sha256),
    "etcdArchiveSha256",
    `"${sha256 ?? ""}" is not a SHA-256 checksum; expected: 64 hex digits from the etcd release's SHA256SUMS file`,
  );
}

function packageChecks(install: PlainValues<InstallOptions>, check: Check): void {
  for (const key of ["repository", "keyUrl", "containerdRepository", "containerdKeyUrl"] as const) {
    const address = install[key];
    check(address === undefined || isHttpAddress(address), key, `"${address}" is not an http(s) URL`);
  }
  for (const key of ["keyFingerprint", "containerdKeyFingerprint"] as const) {
    const text = install[key];
    check(
      text === undefined || /^[0-9A-F]{40}$/.test(fingerprint(text)),
      key,
      `"${text}" is not a GPG key fingerprint; expected: the 40 hex digits that ` +
        "'gpg --show-keys --with-fingerprint FILE' prints",
    );
  }
  const version = install.containerdVersion;
  check(
    version === undefined || /^\d[\w.+~-]*$/.test(version),
    "containerdVersion",
    `"${version}" is not a package version; examples: 2.2, 2.2.2`,
  );
}

function isPathOrUrl(text: string): boolean {
  return text.startsWith("/") || isHttpAddress(text);
}

export function isSha256(text: string): boolean {
  return /^[0-9a-f]{64}$/i.test(text);
}
