import type { Declaration } from "../lib/command";

export const completion = {
  name: "completion",
  summary: "print a script that completes commands and flags in a shell",
  description: [
    "Prints a script that completes the commands, the flags and their values. To load it in every session, " +
      "add the example for your shell to its startup file. In zsh, the line must follow compinit.",
  ],
  argument: { syntax: "<SHELL>", choices: ["bash", "zsh", "fish"], description: "bash, zsh or fish" },
  flags: {},
  examples: [
    "source <(kubeadm-ha completion bash)",
    "source <(kubeadm-ha completion zsh)",
    "kubeadm-ha completion fish | source",
  ],
  exitStatus: "0 on success, 2 for an unknown shell.",
} as const satisfies Declaration;
