// The flags that describe machines that are in no stack yet.

import type { Flag, FlagValues } from "../command";
import { defaultVersion } from "../default-version";

export const loginFlags = {
  bastion: {
    value: "HOST",
    description: "an SSH jump host, as [USER@]HOST[:PORT] (default: ProxyJump in ~/.ssh/config)",
  },
  identity: {
    value: "FILE",
    description:
      "the SSH private key, which a new stack stores encrypted; use a key for this cluster alone (default: the SSH " +
      "agent, or else a key file from ~/.ssh/config or ~/.ssh)",
  },
  "passphrase-file": { value: "FILE", description: "the passphrase of an encrypted key (default: prompt for it)" },
  "known-hosts": {
    value: "FILE",
    description: "the trusted host keys (default: ~/.ssh/known_hosts and /etc/ssh/ssh_known_hosts)",
  },
  "accept-new-host-keys": { description: "trust unknown hosts without a prompt; a changed key is still refused" },
} as const satisfies Record<string, Flag>;

const hosts = { value: "LIST", repeatable: true } as const;

export const machineFlags = {
  ssh: {
    ...hosts,
    description:
      "the 3, 5 or 7 control-plane nodes, separated by commas, each as [USER@]HOST[:PORT]. USER@ also applies to the " +
      "hosts after it (default: User in ~/.ssh/config, or root). The user needs passwordless sudo",
  },
  "virtual-ip": {
    value: "ADDRESS",
    description: "an unused address in their subnet, which becomes the API endpoint (default: a proxy on every node)",
  },
  workers: { ...hosts, description: "the worker nodes (default: none, so workloads run on the control-plane nodes)" },
  "load-balancers": { ...hosts, description: "one or two load balancer machines (default: the control-plane nodes)" },
  etcd: { ...hosts, description: "the 3, 5 or 7 machines of an external etcd (default: the control-plane nodes)" },
  "kubernetes-version": { value: "VERSION", description: `the Kubernetes version (default: ${defaultVersion})` },
  settings: {
    value: "FILE",
    description:
      "a YAML file with keys of 'cluster', such as install.proxy. With controlPlaneEndpoint in this file, omit " +
      "--virtual-ip",
  },
  ...loginFlags,
} as const satisfies Record<string, Flag>;

export type LoginFlags = FlagValues<typeof loginFlags>;
export type MachineFlags = FlagValues<typeof machineFlags>;
