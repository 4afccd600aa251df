import type { ControlPlaneOptions } from "../../kubeadm/options";
import { isNextMinor, releaseOf, supportedVersions, testedVersions } from "../../kubeadm/versions/supported";
import { docs } from "../../util/manual";
import type { Problem } from "../../util/problems";
import type { Paths } from "./plan";

type VersionOptions = Pick<ControlPlaneOptions, "kubernetesVersion" | "allowUntestedKubernetesVersion">;

/** Reports an unsupported Kubernetes version, unless it is the next minor version and the user has opted in. */
export function versionProblems(options: VersionOptions, paths: Paths): Problem[] {
  const { kubernetesVersion: version, allowUntestedKubernetesVersion: allowed } = options;
  if (releaseOf(version, allowed) !== undefined) return [];
  const path = `${paths.options}kubernetesVersion`;
  const complete = testedVersions.find((tested) => tested.startsWith(`${version}.`) && version.includes("."));
  if (complete) return [{ path, message: `"${version}" has no patch version; did you mean ${complete}?` }];
  const key = `${paths.options}allowUntestedKubernetesVersion`;
  const parts = [`"${version}" is not a supported Kubernetes version`, `supported: ${supportedVersions()}`];
  if (isNextMinor(version)) parts.push(`to use it although it is untested, set ${key} to true`);
  else if (allowed) parts.push(`${key} adds only the releases of the next minor version`);
  return [{ path, message: parts.join("; ") }];
}

/** Reports a valid Kubernetes version that is untested. */
export function versionWarnings({ kubernetesVersion }: VersionOptions, paths: Paths): Problem[] {
  const message =
    `kubeadm-ha has not been tested with Kubernetes ${kubernetesVersion}. It uses kubeadm's default images, and ` +
    `cannot validate flags or feature gates (${docs}/upgrades.md#use-a-newer-kubernetes-version)`;
  return isNextMinor(kubernetesVersion) ? [{ path: `${paths.options}kubernetesVersion`, message }] : [];
}
