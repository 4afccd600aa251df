import { minorOf } from "../../util/versions";
import releases from "./releases.json";

/** The component versions that are used with one Kubernetes minor version. */
export interface Release {
  /** The pod sandbox image that this kubeadm version expects. */
  pause: string;
  /**
   * The image tag for stacked etcd. It overrides the defaults of kubeadm 1.35 and 1.36 (etcd 3.6.6 and 3.6.8). Those
   * etcd versions cannot add a member while a member is down, and are not compatible with etcd 3.7, which Kubernetes
   * 1.37 uses: https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/
   * It also overrides the default of kubeadm 1.37, etcd 3.7.0, which lacks the security fixes of 3.7.1.
   * An empty tag selects kubeadm's default.
   */
  etcd: string;
  /** The flannel image that this version was tested with. */
  flannel: string;
  /** The image that installs flannel's CNI plugin, unless the machine got the plugin from an air-gapped bundle. */
  flannelPlugin: string;
  /**
   * The image that enforces NetworkPolicy. Versions before 2.12.1 rewrite the whole filter table, which damages the
   * rules of a host with a newer iptables: https://github.com/cloudnativelabs/kube-router/issues/1370
   */
  kubeRouter: string;
}

/**
 * The component versions that were tested together, by Kubernetes minor version. A minor version that is not in
 * releases.json is rejected, because kubeadm's configuration format, image tags and join phases change between minor
 * versions. Users can opt in to the next minor version only. The rows are sorted oldest first. The test environment in
 * lab/ builds its images from the same file.
 */
const rows: { [minor: string]: (typeof releases)["1.36"] } = releases;

/** The newest patch version that was tested, for each row. */
export const testedVersions = ["1.35.12", "1.36.8", "1.37.3"];

/** The tags that select kubeadm's own images. shell/software/containerd.sh resolves the pause tag on each machine. */
const kubeadmDefaults = { pause: "kubeadm-default", etcd: "" };

function newestMinor(): string {
  return Object.keys(rows).slice(-1)[0];
}

/** Whether a version such as `1.38.0` belongs to the minor version that follows the newest supported one. */
export function isNextMinor(kubernetesVersion: string): boolean {
  const [major, minor] = newestMinor().split(".");
  return minorOf(kubernetesVersion) === `${major}.${Number(minor) + 1}`;
}

/**
 * The component versions for a Kubernetes version such as `1.36.3`, or undefined if it is not supported. With
 * `allowUntested`, the next minor version gets kubeadm's default images and the newest known flannel.
 */
export function releaseOf(kubernetesVersion: string, allowUntested = false): Release | undefined {
  const untested = allowUntested && isNextMinor(kubernetesVersion);
  const row = untested ? { ...rows[newestMinor()], ...kubeadmDefaults } : rows[minorOf(kubernetesVersion)];
  return (
    row && {
      pause: `registry.k8s.io/pause:${row.pause}`,
      etcd: row.etcd,
      flannel: `ghcr.io/flannel-io/flannel:v${row.flannel}`,
      flannelPlugin: `ghcr.io/flannel-io/flannel-cni-plugin:v${row.flannelPlugin}`,
      kubeRouter: `docker.io/cloudnativelabs/kube-router:v${row.kubeRouter}`,
    }
  );
}

/** The supported versions, formatted for error messages. */
export function supportedVersions(): string {
  return Object.keys(rows)
    .map((minor) => `${minor}.x`)
    .join(", ");
}

export const defaultImageRepository = "registry.k8s.io";

/** The pod sandbox image, from the same registry as the other Kubernetes images. */
export function sandboxImage({ pause }: Release, imageRepository = defaultImageRepository): string {
  return pause.replace(defaultImageRepository, imageRepository);
}
