import type { Declaration } from "../lib/command";

export const version = {
  name: "version",
  summary: "print the version of kubeadm-ha",
  description: ["Prints the version of kubeadm-ha, as 'kubeadm-ha --version' does."],
  flags: {},
  exitStatus: "0.",
} as const satisfies Declaration;
