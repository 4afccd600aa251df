import type * as pulumi from "@pulumi/pulumi";

/** Kubernetes manifests that kubeadm-ha applies to the cluster. Set exactly one of `manifest`, `file` and `url`. */
export interface Addon {
  /** A unique name for the add-on. It must be a DNS label. */
  name: string;
  /**
   * The namespace of the objects that do not name a namespace. It is created if it does not exist, and is not pruned.
   * @default "default"
   */
  namespace?: string;
  /**
   * The manifests, as YAML or JSON. The value can be a secret.
   * @default The manifests come from `file` or `url`.
   */
  manifest?: pulumi.Input<string>;
  /**
   * A file with the manifests, on the computer that runs Pulumi. In a stack configuration, a relative path starts at
   * `stacks/`. In your own program, it starts at the working directory.
   * @default The manifests come from `manifest` or `url`.
   */
  file?: string;
  /**
   * The HTTP(S) URL of the manifests. A control-plane node downloads them, through `install.proxy` if that is set.
   * @default The manifests come from `manifest` or `file`.
   */
  url?: string;
  /**
   * The SHA-256 checksum of the file at `url`. It is required with `url`.
   * @default There is no `url`.
   */
  sha256?: string;
  /**
   * Whether this add-on is the pod network. flannel is then not installed. The update waits until the nodes are Ready,
   * and verifies pod traffic and cluster DNS.
   * @default false
   */
  cni?: boolean;
  /**
   * With `cni`, the image of the pods that verify the network. It must contain BusyBox.
   * @default The flannel image, which offline bundles contain.
   */
  checkImage?: string;
  /**
   * Whether an object is deleted when you remove it from the manifests, or remove the add-on. Deleting a Namespace or a
   * CustomResourceDefinition also deletes everything in it.
   * @default false
   */
  prune?: boolean;
  /**
   * Whether to wait until the add-on's Deployments, DaemonSets, StatefulSets, Jobs, CustomResourceDefinitions and
   * APIServices are ready, before the next add-on is applied. Helm hooks are always awaited.
   * @default true
   */
  wait?: boolean;
  /**
   * The time limit for applying the add-on and waiting for it, in seconds.
   * @default 600
   */
  timeoutSeconds?: number;
}
