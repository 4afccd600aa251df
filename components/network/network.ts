import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import { childOptions, withDependencies } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { withOldType } from "../util/aliases";
import { fingerprint } from "../util/fingerprint";
import { flannelManifest } from "./flannel/flannel";

/** The pod network that the project brings; `none` leaves nodes NotReady until another one is installed. */
export const Cni = { Flannel: "flannel", None: "none" } as const;
export type Cni = (typeof Cni)[keyof typeof Cni];

/** The arguments of {@link Network}. */
export interface NetworkArgs {
  /** The control planes; whichever is alive applies it. */
  machines: MachineArgs[];
  /** The cluster CA's certificate in PEM, by which the cluster is known. */
  caCertificate: pulumi.Input<string>;
  /** The cluster's pod CIDR. */
  podCidr: string;
  /** The flannel image, with its tag. */
  image: string;
  /** The image with flannel's CNI plugin. It is used in the mode `packages`, because no package has the plugin. */
  pluginImage: string;
  /** How the nodes get their software; structurally `InstallOptions`. */
  install: { mode: string; sha256?: string };
  /** What a node's software is installed from, as softwareFiles renders it. */
  softwareFiles: pulumi.Input<Record<string, string>>;
  /** What installs the software of each node. */
  software: pulumi.Resource[];
  /** Where the API is reached, as `host:port`. */
  endpoint: pulumi.Input<string>;
  /**
   * Names the cluster's generation: another one is an empty cluster, which has no network yet.
   * @default none
   */
  generation?: string;
}

/** Namespaces whose pods on a node tell that it is up; none where no network makes nodes Ready. */
export const namespacesOf: Record<Cni, string[]> = { flannel: ["kube-system", "kube-flannel"], none: [] };

/** What apply.sh needs to find the flannel image of a bundle. The other files may hold registry passwords. */
const neededSoftwareFiles = ["software/way", "software/bundle.env", "proxy.env"];

/** The pod network: flannel over VXLAN. */
export class Network extends pulumi.ComponentResource {
  /** Changes whenever the manifest is applied again. */
  readonly revision: pulumi.Output<string>;

  constructor(name: string, args: NetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    const { podCidr, image, install } = args;
    super("kubeadm-ha:index:Network", name, { podCidr, image }, withOldType(opts, "kubeadm-ha:network:Network"));
    const pluginImage = install.mode === "packages" ? args.pluginImage : undefined;
    const manifest = pulumi
      .output(args.endpoint)
      .apply((endpoint) => flannelManifest({ podCidr, image, pluginImage, endpoint }));
    // A bundle decides which flannel runs, so every node imports a new bundle before the manifest names its image.
    const bundle = install.mode === "bundle" ? [install.sha256 ?? ""] : [];
    this.revision = manifest.apply((text) => fingerprint(text, podCidr, ...bundle));
    runOnAny(
      "applyNetwork",
      name,
      {
        machines: args.machines,
        args: ["flannel", podCidr],
        input: pulumi
          .all([args.softwareFiles, args.endpoint, manifest, args.caCertificate])
          .apply(([software, endpoint, text, ca]) => ({
            ...Object.fromEntries(Object.entries(software).filter(([path]) => neededSoftwareFiles.includes(path))),
            endpoint: `${endpoint}\n`,
            image,
            "manifest.yaml": text,
            "pki/ca.crt": ca,
          })),
        deadline: 400,
        replaceOn: [this.revision, ...(args.generation === undefined ? [] : [args.generation])],
      },
      withDependencies(childOptions(this, opts), ...(bundle.length > 0 ? args.software : [])),
    );
    this.registerOutputs();
  }
}
