import { readFileSync } from "node:fs";
import { join } from "node:path";
import { defaultImageRepository } from "../kubeadm/versions/supported";
import type { InputFiles } from "../remote/step-kinds";
import { proxyFiles, proxyUnit } from "../util/proxy";
import { prefixPaths, quote } from "../util/shell-words";
import { containerd1Config, containerdConfig } from "./containerd";
import { InstallMode, type InstallOptions } from "./options";
import { type Registry, registryFiles } from "./registries";

export const defaultRepositories = {
  repository: "https://pkgs.k8s.io/core:/stable:",
  containerdRepository: "https://download.docker.com/linux",
};

export interface SoftwareValues {
  install: Omit<InstallOptions, "registries"> & { registries?: Registry[] };
  sandboxImage: string;
  etcdTag: string;
  /** @default "registry.k8s.io" */
  imageRepository?: string;
  /**
   * Whether the machine is a control-plane node, whose images are pulled before kubeadm runs. On a worker, the kubelet
   * pulls the few images that it needs.
   */
  controlPlane: boolean;
}

/** The input files of shell/software/install.sh, by path. */
export function softwareFiles(values: SoftwareValues): InputFiles<"installNode"> {
  const { install } = values;
  const { mode, proxy } = install;
  return {
    ...proxyFiles(proxy),
    "software/way": `${mode}\n`,
    ...prefixPaths("software", {
      ...(proxy ? { "proxy.conf": proxyUnit(proxy) } : {}),
      ...prefixPaths("certs.d", registryFiles(install)),
      ...(mode === InstallMode.Bundle ? bundleFiles(values) : {}),
      ...(mode === InstallMode.Packages ? packageFiles(values) : {}),
    }),
  };
}

function bundleFiles({ install, sandboxImage }: SoftwareValues): Record<string, string> {
  const { source = "", sha256 = "", restrictOomScoreAdj = false } = install;
  return {
    "bundle.env": `SOURCE=${quote(source.replace(/\/$/, ""))}\nSHA256=${quote(sha256)}\n`,
    "containerd-3.toml": containerdConfig({ sandboxImage, restrictOomScoreAdj }),
    ...prefixPaths("units", unitFiles("containerd.service", "kubelet.service", "10-kubeadm.conf")),
  };
}

function packageFiles({
  install,
  sandboxImage,
  imageRepository = defaultImageRepository,
  etcdTag,
  controlPlane,
}: SoftwareValues): Record<string, string> {
  const values = { sandboxImage, restrictOomScoreAdj: install.restrictOomScoreAdj ?? false };
  return {
    "sources.env": packageSources(install),
    ...(controlPlane ? { "images.env": `IMAGE_REPOSITORY=${quote(imageRepository)}\nETCD_TAG=${etcdTag}\n` } : {}),
    "containerd-2.toml": containerd1Config(values),
    "containerd-3.toml": containerdConfig(values),
    ...unitFiles("05-kubeadm-ha.conf"),
  };
}

function unitFiles(...names: string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(__dirname, "units", name), "utf8")]));
}

/**
 * Returns the package repositories and their signing keys, as shell variable assignments. If a value is empty, the
 * install script chooses a default on the machine.
 */
export function packageSources(install: SoftwareValues["install"]): string {
  const values = {
    KUBERNETES_REPOSITORY: trimmed(install.repository ?? defaultRepositories.repository),
    KUBERNETES_KEY: fingerprint(install.keyFingerprint ?? "DE15B14486CD377B9E876E1A234654DA9A296436"),
    CONTAINERD: install.containerd ?? "",
    CONTAINERD_VERSION: install.containerdVersion ?? "",
    DOCKER_REPOSITORY: trimmed(install.containerdRepository ?? defaultRepositories.containerdRepository),
    DOCKER_KEY_APT: fingerprint(install.containerdKeyFingerprint ?? "9DC858229FC7DD38854AE2D88D81803C0EBFCD88"),
    DOCKER_KEY_DNF: fingerprint(install.containerdKeyFingerprint ?? "060A61C51B558A7F742B77AAC52FEB6B621E9F35"),
    // Omit these variables if unset. An added line in sources.env would make Pulumi update every existing node.
    ...(install.keyUrl && { KUBERNETES_KEY_URL: install.keyUrl }),
    ...(install.containerdKeyUrl && { DOCKER_KEY_URL: install.containerdKeyUrl }),
  };
  return Object.entries(values)
    .map(([name, value]) => `${name}=${quote(value)}\n`)
    .join("");
}

/** Converts a fingerprint to GnuPG's machine-readable format. Users may write it with spaces or in lower case. */
export function fingerprint(text: string): string {
  return text.replaceAll(/\s/g, "").toUpperCase();
}

function trimmed(address: string): string {
  return address.replace(/\/+$/, "");
}
