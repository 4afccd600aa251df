// A new cluster and a new Kubernetes version get the images of the version table. Otherwise a cluster keeps its images,
// so that an update of kubeadm-ha alone restarts neither etcd nor the pod network.

import { minorOf } from "../../util/versions";
import type { Release } from "./supported";

export type NetworkImages = Pick<Release, "flannel" | "flannelPlugin" | "kubeRouter">;

export interface KeptImages {
  /** The image tag of a stacked etcd. */
  etcdTag: string;
  networkImages: NetworkImages;
}

/** The settings whose change gives a cluster new images. `version` is the Kubernetes version. */
type Settings = Record<"generation" | "version", string>;
type Recorded = Partial<Settings & KeptImages>;

/** The tags of kubeadm-ha 0.4 and earlier, which did not record them. */
const unrecordedTags: Partial<Record<string, string>> = {
  "1.35": "3.6.16-0",
  "1.36": "3.6.16-0",
  "1.37": "3.7.0-0",
  "1.38": "",
};

/** The images of kubeadm-ha 0.5 and earlier, which did not record them and had no kube-router. */
const unrecordedImages = {
  flannel: "ghcr.io/flannel-io/flannel:v0.28.11",
  flannelPlugin: "ghcr.io/flannel-io/flannel-cni-plugin:v1.10.0-flannel1",
};

/** Returns the images for this update. `previous` is undefined for a new cluster. */
export function selectImages(previous: Recorded | undefined, wanted: Settings, release: Release): KeptImages {
  const { etcd, flannel, flannelPlugin, kubeRouter } = release;
  if (previous?.generation !== wanted.generation || previous.version !== wanted.version)
    return { etcdTag: etcd, networkImages: { flannel, flannelPlugin, kubeRouter } };
  return {
    etcdTag: previous.etcdTag ?? unrecordedTags[minorOf(wanted.version)] ?? etcd,
    networkImages: previous.networkImages ?? { ...unrecordedImages, kubeRouter },
  };
}
