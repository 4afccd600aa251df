import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { InstallMode, type InstallOptions } from "../../components/host/options";
import type { ControlPlaneOptions } from "../../components/kubeadm/options";

/** The operating system of a lab machine. */
export enum LabImage {
  /** Debian 12, with the packages that the lab's bundle needs. */
  Debian12 = "debian-12",
  /** Debian 13, with the packages that the lab's bundle needs. */
  Debian13 = "debian-13",
  /** Debian 13 with only systemd, sshd, sudo, curl, gpg and iproute2. It needs `install.mode: packages`. */
  Debian13Minimal = "debian-13-minimal",
}

/** What `make lab` detected and built on this machine. lab/env sets `KUBEADM_HA_LAB` to the path of this JSON file. */
export interface LabFacts {
  /** The container engine: podman or docker. */
  engine: string;
  /** The default machine image; its tag changes with its content. */
  image: string;
  /** The references of all machine images. */
  images: Record<LabImage, string>;
  /** The offline installation bundle: its directory on the lab's host, and the SHA-256 of its SHA256SUMS file. */
  bundle: { path: string; sha256: string };
  /** Whether this machine uses cgroup v1 or the hybrid layout. */
  cgroupV1: boolean;
  /** Whether containers may have CAP_SYS_RESOURCE. */
  capSysResource: boolean;
}

/**
 * The path in each lab container where the directory of all installation bundles is mounted. An upgrade can then use a
 * new bundle without a new mount.
 */
const bundlesMount = "/opt/kubeadm-ha/bundles";

export function readLabFacts(): LabFacts {
  const path = process.env.KUBEADM_HA_LAB;
  if (!path) throw new Error("KUBEADM_HA_LAB is not set: run a lab stack with `make up` or `lab/pulumi up`");
  return JSON.parse(readFileSync(path, "utf8"));
}

/** Lab machines install their software from the bundle that is mounted into every container. */
export function labInstall(facts: LabFacts): InstallOptions {
  return {
    mode: InstallMode.Bundle,
    source: join(bundlesMount, basename(facts.bundle.path)),
    sha256: facts.bundle.sha256,
    restrictOomScoreAdj: !facts.capSysResource,
    swapInContainers: true,
  };
}

/** The options that a cluster needs only because its nodes are containers on this machine. */
export function labOptions(
  facts: LabFacts,
): Pick<ControlPlaneOptions, "kubelet" | "kubeProxy" | "ignorePreflightErrors"> {
  const oomScore = facts.capSysResource ? {} : { oomScoreAdj: 0 };
  return {
    kubelet: {
      // All nodes share this machine's disk and memory, so the usage says nothing about a single node. Image garbage
      // collection is off because a deleted image cannot be pulled again.
      evictionHard: {
        "memory.available": "100Mi",
        "nodefs.available": "1%",
        "imagefs.available": "1%",
        "nodefs.inodesFree": "1%",
      },
      imageGCHighThresholdPercent: 100,
      // Containers see this machine's swap and must not disable it. Pods do not use it.
      failSwapOn: false,
      ...(facts.cgroupV1 ? { failCgroupV1: false } : {}),
      ...oomScore,
    },
    // Containers may not write the host's net.netfilter settings.
    kubeProxy: { conntrack: { maxPerCore: 0, min: 0 }, ...oomScore },
    // SystemVerification requires cgroup v2 and the kernel configuration. Most distributions keep that in /boot, which
    // containers do not have.
    ignorePreflightErrors: ["NumCPU", "Mem", "Swap", "SystemVerification"],
  };
}
