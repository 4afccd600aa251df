import type { Declaration } from "../lib/command";
import { clusterFlags, outputFlags } from "../lib/flags";

const exitStatus = "0 on success, 2 on an error.";
const merge = {
  description: "add or update one context, and keep all other entries; FILE then defaults to kubectl's file",
} as const;

export const kubeconfig = {
  name: "kubeconfig",
  summary: "write the administrator's kubeconfig, or issue, list and revoke personal kubeconfigs",
  description: [
    "Writes the stack's administrator kubeconfig, with the mode 0600. The subcommands manage personal " +
      "kubeconfigs, and need SSH access to a control-plane node.",
  ],
  flags: {
    file: { value: "FILE", description: "the file to write (default: kubeconfig.yaml)" },
    merge,
    ...clusterFlags,
  },
  exitStatus,
} as const satisfies Declaration;

export const kubeconfigIssue = {
  name: "issue",
  summary: "write a kubeconfig for a person or a pipeline",
  description: ["Writes a kubeconfig with its own user and role binding. The file gets the mode 0600."],
  argument: { syntax: "<NAME>", description: "the name of the person or the pipeline" },
  flags: {
    role: {
      value: "ROLE",
      description: "a ClusterRole, such as view, edit or cluster-admin, or a Role in NAMESPACE (required)",
    },
    namespace: {
      value: "NAMESPACE",
      short: "n",
      description: "grant the role only in this namespace (default: the whole cluster)",
    },
    ttl: { value: "DURATION", description: "the lifetime, from 1m to 720h", default: "24h" },
    file: { value: "FILE", description: "the file to write (default: NAME.kubeconfig.yaml)" },
    merge,
    ...clusterFlags,
  },
  examples: ["kubeadm-ha kubeconfig issue ci --role edit --namespace shop --ttl 8h"],
  exitStatus,
} as const satisfies Declaration;

export const kubeconfigList = {
  name: "list",
  summary: "list the issued kubeconfigs",
  description: ["Lists the issued kubeconfigs with their roles, their users and their expiry times."],
  flags: { ...outputFlags, ...clusterFlags },
  exitStatus,
} as const satisfies Declaration;

export const kubeconfigRevoke = {
  name: "revoke",
  summary: "revoke issued kubeconfigs",
  description: ["Deletes the role bindings of issued kubeconfigs."],
  argument: {
    syntax: "<NAME>",
    description: "a name, for all of its kubeconfigs, or one user that 'kubeconfig list' shows",
  },
  flags: clusterFlags,
  exitStatus,
} as const satisfies Declaration;
