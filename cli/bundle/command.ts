import type { Declaration } from "../lib/command";
import { clusterFlags } from "../lib/flags";

export const bundle = {
  name: "bundle",
  summary: "download the software for machines without internet access",
  description: [
    "Downloads the binaries and images for install.mode: bundle into a new directory, verifies their " +
      "checksums, and prints the configuration. Needs curl, tar and skopeo. To resume an interrupted download, " +
      "run the same command again.",
  ],
  argument: { syntax: "[DIRECTORY]", description: "the new directory; omit it with --list" },
  flags: {
    list: { description: "only print the URLs and the images" },
    stack: {
      ...clusterFlags.stack,
      description:
        "the stack whose version, imageRepository and add-ons are used (default: the selected stack, or no stack " +
        "with --kubernetes-version)",
    },
    "kubernetes-version": { value: "VERSION", description: "the Kubernetes version (default: the stack's version)" },
    arch: { value: "ARCH", description: "the machines' architecture, such as arm64", default: "amd64" },
    image: { value: "IMAGE", repeatable: true, description: "an additional image; repeat the flag for more images" },
    mirror: {
      value: "URL",
      description:
        "download each https://HOST/PATH from URL/HOST/PATH. For image mirrors, configure skopeo's " +
        "registries.conf",
    },
  },
  examples: ["kubeadm-ha bundle /srv/bundle", "kubeadm-ha bundle --list --arch arm64"],
  exitStatus: "0 on success, 2 on an error.",
} as const satisfies Declaration;
