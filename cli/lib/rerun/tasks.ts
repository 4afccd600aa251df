import type { ResourceKind } from "../../../components/remote/step-kinds";

interface Task {
  description: string;
  /** The steps of the selected machines. */
  own?: ResourceKind[];
  /** The steps for the whole cluster. */
  shared?: ResourceKind[];
}

/** The values of `repair --rerun`. */
export const tasks: Record<string, Task> = {
  addons: {
    description: "apply the add-ons",
    shared: ["applyAddon"],
  },
  dns: {
    description: "copy the pod template of the CoreDNS Deployment to its DaemonSet",
    shared: ["placeDns"],
  },
  join: {
    description: "prepare the named machines, and join those that are not in the cluster",
    own: [
      "prepareHost",
      "installNode",
      "installEtcd",
      "configureBalancer",
      "startApiProxy",
      "downloadCertificates",
      "joinControlPlane",
      "joinWorker",
      "joinEtcd",
      "updateControlPlane",
      "updateWorker",
      "updateEtcd",
      "updateScripts",
      "scheduleRenewal",
      "protectHost",
    ],
    shared: [
      "uploadCertificates",
      "revokeCredentials",
      "reconcileNodes",
      "verifyNetwork",
      "storeKeys",
      "storeSettings",
    ],
  },
  network: {
    description: "apply flannel and networkPolicy, and check the pod network",
    shared: ["applyNetwork", "verifyNetwork"],
  },
  nodes: {
    description: "write the node allowlist and the proxies' lists, and make the Nodes match the stack and the machines",
    shared: ["writeAllowlist", "updateApiProxies", "revokeCredentials", "reconcileNodes"],
  },
  recovery: {
    description: "store the settings for a recovery on the machines",
    shared: ["sealNodeKeys", "storeKeys", "storeSettings"],
  },
  secrets: {
    description: "re-encrypt the Secrets with the first key",
    shared: ["rewriteSecrets"],
  },
  settings: {
    description: "roll out the stack's settings and encryption keys, on all or the named machines",
    own: ["readNewKey", "updateEtcd", "updateControlPlane", "updateWorker"],
    shared: ["rewriteSecrets", "placeDns", "pinNames"],
  },
  software: {
    description: "install the software and refresh the signing keys, on all or the named machines",
    own: ["installNode", "installEtcd"],
    shared: ["pinNames"],
  },
};
