import type * as pulumi from "@pulumi/pulumi";
import type { ProxyOptions } from "../util/proxy";

/** How the container runtime, the kubelet, kubeadm and the images are installed. */
export const InstallMode = { Bundle: "bundle", Packages: "packages", Preinstalled: "preinstalled" } as const;
export type InstallMode = (typeof InstallMode)[keyof typeof InstallMode];

/** Which containerd package is installed: the Linux distribution's or Docker's. */
export const ContainerdSource = { Distribution: "distribution", Docker: "docker" } as const;
export type ContainerdSource = (typeof ContainerdSource)[keyof typeof ContainerdSource];

/**
 * TLS settings and credentials for a container registry. containerd uses them when it pulls from the registry directly,
 * and when the registry is a mirror of a different registry.
 */
export interface RegistryOptions {
  /**
   * The registry's host name, with the port unless that is 443, such as `registry.example.com:5000`. It must match the
   * start of the image names, or the host of a mirror.
   */
  host: string;
  /**
   * One or more CA certificates in PEM format that verify the registry's certificate. They are trusted in addition to
   * the machine's system CAs.
   * @default Only the system CAs are trusted
   */
  ca?: pulumi.Input<string>;
  /**
   * The user name for the registry. Requires `password`.
   * @default Images are pulled anonymously
   */
  username?: pulumi.Input<string>;
  /**
   * The password or access token. Required with `username`. It is stored as a secret in the Pulumi state, and on every
   * node in a file that only root can read.
   * @default Images are pulled anonymously
   */
  password?: pulumi.Input<string>;
  /**
   * Disables verification of the registry's TLS certificate. Use this only for tests: an attacker on the network can
   * then read the password and replace the images. Cannot be combined with `ca`.
   * @default false
   */
  skipVerify?: boolean;
}

/** How software is installed on the machines. */
export interface InstallOptions {
  /**
   * The install mode. `packages` installs from the distribution's repositories and the Kubernetes package repository.
   * `bundle` installs from a directory or URL with binaries and images, for example on air-gapped machines.
   * `preinstalled` installs nothing, and only checks the software that is on the machines.
   */
  mode: InstallMode;
  /**
   * The location of the bundle: the absolute path of a directory on every machine, or an HTTP(S) URL that every machine
   * can reach. Required in mode `bundle`, and not allowed in other modes.
   * @default None
   */
  source?: string;
  /**
   * The SHA-256 checksum of the bundle's `SHA256SUMS` file, as 64 hex digits. Required in mode `bundle`, and not
   * allowed in other modes.
   * @default None
   */
  sha256?: string;
  /**
   * Sets containerd's `restrict_oom_score_adj`. Enable it if the machines lack CAP_SYS_RESOURCE, for example because
   * they are containers of an unprivileged container engine.
   * @default false
   */
  restrictOomScoreAdj?: boolean;
  /**
   * Allows swap on machines that are containers, which share the swap of their host. Also set `kubelet.failSwapOn` to
   * false. On all other nodes, swap is disabled; in mode `preinstalled`, a node with swap is rejected instead.
   * @default false
   */
  swapInContainers?: boolean;
  /**
   * The URL of a mirror of the Kubernetes package repository, without the trailing `/v1.36/deb/` or `/v1.36/rpm/`. Only
   * for mode `packages`.
   * @default "https://pkgs.k8s.io/core:/stable:"
   */
  repository?: string;
  /**
   * The fingerprint of the key that signs the Kubernetes package repository, as 40 hex digits. A key with a different
   * fingerprint is rejected. Only for mode `packages`.
   * @default The Kubernetes project's key, DE15B14486CD377B9E876E1A234654DA9A296436
   */
  keyFingerprint?: string;
  /**
   * The URL of the key that signs the Kubernetes package repository. Set it if neither that repository nor a repository
   * of a newer minor version has a valid copy of the key. The fingerprint is still checked. Only for mode `packages`.
   * @default The key in the repository of the cluster's minor version
   */
  keyUrl?: string;
  /**
   * Which containerd package to install. `docker` selects the package `containerd.io` from Docker's repository. Only
   * for mode `packages`.
   * @default The package that is already installed, or else the distribution's. RHEL and its rebuilds have no
   * containerd package, so they use Docker's
   */
  containerd?: ContainerdSource;
  /**
   * The version of the containerd package, or a prefix of it, such as `2.2.2` or `2.2`. Only for mode `packages`.
   * @default The installed version is kept, and a new machine gets the latest version
   */
  containerdVersion?: string;
  /**
   * The URL of a mirror of Docker's package repository, without the trailing `/debian`, `/ubuntu`, `/rhel`, `/centos`
   * or `/fedora`. Only for mode `packages`.
   * @default "https://download.docker.com/linux"
   */
  containerdRepository?: string;
  /**
   * The fingerprint of the key that signs Docker's package repository, as 40 hex digits. Only for mode `packages`.
   * @default Docker's keys, 9DC858229FC7DD38854AE2D88D81803C0EBFCD88 (apt) and 060A61C51B558A7F742B77AAC52FEB6B621E9F35
   * (dnf)
   */
  containerdKeyFingerprint?: string;
  /**
   * The URL of the key that signs Docker's package repository. Set it if the repository serves an expired copy of the
   * key. The fingerprint is still checked. Only for mode `packages`.
   * @default The key in `containerdRepository`
   */
  containerdKeyUrl?: string;
  /**
   * The HTTP proxies through which the machines reach package repositories, the bundle and container registries.
   * @default No proxy is used
   */
  proxy?: ProxyOptions;
  /**
   * The URLs of registry mirrors, by registry name, such as `{ "registry.k8s.io": "https://mirror.example.com" }`.
   * containerd tries the mirror first, and then the registry. Not allowed in mode `preinstalled`, in which you
   * configure containerd yourself. See https://github.com/containerd/containerd/blob/main/docs/hosts.md
   * @default No mirrors are used
   */
  registryMirrors?: { [registry: string]: string };
  /**
   * CA certificates and credentials for container registries. Not allowed in mode `preinstalled`, in which you
   * configure containerd yourself.
   * @default Images are pulled anonymously, and only the system CAs are trusted
   */
  registries?: RegistryOptions[];
  /**
   * Additional packages of the Linux distribution for all nodes, such as `open-iscsi` or `nfs-common`. Missing packages
   * are installed from the machine's repositories, and no package is ever removed. Mode `preinstalled` only checks them.
   * @default No additional packages
   */
  extraPackages?: string[];
  /**
   * Whether to wait until each machine's clock is synchronized, and to reject a machine that has no time
   * synchronization service. Containers use the clock of their host, and are not checked.
   * @default true
   */
  timeSync?: boolean;
  /**
   * The etcd release archive (3.6 or later) to install on the machines of an external etcd: an HTTP(S) URL, or the
   * absolute path of a file on each of these machines. Only for mode `packages`. See
   * https://github.com/etcd-io/etcd/releases
   * @default etcd and etcdctl must already be installed, and are only checked
   */
  etcdArchive?: string;
  /**
   * The SHA-256 checksum of `etcdArchive`, as 64 hex digits. Required if `etcdArchive` is set.
   * @default None
   */
  etcdArchiveSha256?: string;
  /**
   * Whether to set SELinux to permissive permanently, as the kubeadm documentation requires. If false, a node on which
   * SELinux is enforcing is rejected. Only for mode `packages`. See
   * https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/
   * @default false
   */
  selinuxPermissive?: boolean;
}
