/** The flags that say how to log in to machines that are in no stack yet. */
export interface LoginFlags {
  bastion?: string;
  identity?: string;
  "passphrase-file"?: string;
  "known-hosts"?: string;
  "accept-new-host-keys"?: boolean;
}

/** The flags that describe the machines and their cluster. */
export interface MachineFlags extends LoginFlags {
  ssh?: string[];
  "virtual-ip"?: string;
  workers?: string[];
  "load-balancers"?: string[];
  etcd?: string[];
  "kubernetes-version"?: string;
  settings?: string;
}
