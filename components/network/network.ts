import * as pulumi from "@pulumi/pulumi";
import type { NetworkImages } from "../kubeadm/versions/kept-images";
import { childOptions, withDependencies } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import type { ManagedMachine } from "../remote/takeovers";
import { withOldType } from "../util/aliases";
import { fingerprint } from "../util/fingerprint";
import { flannelManifest } from "./flannel/flannel";
import { type KubeRouterValues, kubeRouterManifest } from "./kube-router";

/**
 * The pod network (CNI plugin) to install. `flannel` installs flannel with the VXLAN backend. `none` installs nothing,
 * and the nodes stay NotReady until you install a CNI plugin.
 */
export const Cni = { Flannel: "flannel", None: "none" } as const;
export type Cni = (typeof Cni)[keyof typeof Cni];

/** Returns the built-in CNI of a cluster. It is `none` if an add-on provides the pod network. */
export function cniOf({ cni, addons }: { cni?: Cni; addons?: { cni?: boolean }[] }): Cni {
  return cni ?? (addons?.some((addon) => addon.cni) ? Cni.None : Cni.Flannel);
}

export interface NetworkArgs {
  /** The control-plane nodes. The first node that is available applies the manifest. */
  machines: ManagedMachine[];
  /** The cluster CA's certificate in PEM. apply.sh uses it to check that a machine belongs to this cluster. */
  caCertificate: pulumi.Input<string>;
  podCidr: string;
  /** The MTU of the network between the nodes. */
  mtu?: number;
  /** The image of flannel's CNI plugin is used only if `install.mode` is `packages`, because no package has it. */
  images: Promise<NetworkImages>;
  /** Set if kube-router enforces NetworkPolicy. */
  policyEngine?: Pick<KubeRouterValues, "serviceCidr">;
  /** The needed fields of `InstallOptions`. They are repeated here because this folder must not import that module. */
  install: { mode: string; sha256?: string };
  /** The result of `softwareFiles` in host/software-files.ts. */
  softwareFiles: pulumi.Input<Record<string, string>>;
  /** The resources that install the software on each node. */
  software: pulumi.Resource[];
  /** The API endpoint, as `host:port`. */
  endpoint: pulumi.Input<string>;
  /** A new `generation` creates an empty cluster, so the manifest is applied again. */
  generation?: string;
}

/**
 * The namespaces whose pods on a node must be ready before the rollout updates the next node. Empty with `none`,
 * because the nodes may then stay NotReady.
 */
export const namespacesByCni: Record<Cni, string[]> = { flannel: ["kube-system", "kube-flannel"], none: [] };

/**
 * The input files that apply.sh needs to find the images in an offline bundle. The other software files are left
 * out, because they may contain registry passwords.
 */
const neededSoftwareFiles = ["software/way", "software/bundle.env", "proxy.env"];

/** Installs the pod network: flannel with the VXLAN backend. Also installs or removes kube-router. */
export class Network extends pulumi.ComponentResource {
  /** Changes whenever the manifest is applied again. */
  readonly revision: pulumi.Output<string>;

  constructor(name: string, args: NetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    const { podCidr, images, install, policyEngine } = args;
    const inputs = { podCidr, image: images.then(({ flannel }) => flannel) };
    super("kubeadm-ha:index:Network", name, inputs, withOldType(opts, "kubeadm-ha:network:Network"));
    // An offline bundle contains the flannel image. So a new bundle applies the manifest again, after every node has
    // imported the bundle.
    const bundle = install.mode === "bundle" ? [install.sha256 ?? ""] : [];
    this.revision = pulumi
      .all([args.endpoint, images])
      .apply(([endpoint, images]) => fingerprint(renderManifest(args, endpoint, images), podCidr, ...bundle));
    runOnAny(
      "applyNetwork",
      name,
      {
        machines: args.machines,
        args: ["flannel", podCidr],
        input: pulumi
          .all([args.softwareFiles, args.endpoint, this.revision, args.caCertificate, images])
          .apply(([software, endpoint, revision, ca, images]) => ({
            ...Object.fromEntries(Object.entries(software).filter(([path]) => neededSoftwareFiles.includes(path))),
            endpoint: `${endpoint}\n`,
            image: images.flannel,
            ...(policyEngine && { "policy-image": images.kubeRouter }),
            "manifest.yaml": renderManifest(args, endpoint, images, revision),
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

function renderManifest(
  { podCidr, install, policyEngine, mtu }: NetworkArgs,
  endpoint: string,
  images: NetworkImages,
  revision?: string,
): string {
  const pluginImage = install.mode === "packages" ? images.flannelPlugin : undefined;
  const networkPolicy = policyEngine !== undefined;
  return [
    flannelManifest({ podCidr, image: images.flannel, pluginImage, endpoint, revision, mtu, networkPolicy }),
    ...(policyEngine ? [kubeRouterManifest({ ...policyEngine, image: images.kubeRouter, podCidr, endpoint })] : []),
  ].join("---\n");
}
