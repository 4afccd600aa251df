// Lets `kubeadm-ha plan` tell which components a changed kubeadm.yaml restarts. A step's triggers have only one hash for
// the whole file, and a new trigger would rerun the step in every existing cluster.

import { parse } from "yaml";
import { secretFingerprint } from "../util/fingerprint";

export interface RestartHashes {
  /** Covers the settings of the static pods and of kube-proxy. */
  pods: string;
  kubelet: string;
}

/** `KUBELET_REGISTERS` in kubelet.sh. A change of these flags restarts nothing. */
const registrationFlags = ["node-labels", "register-with-taints", "provider-id"];

/** Returns the hashes of a control-plane node's kubeadm.yaml, as a comment for the command line of its step. */
export function renderRestartHashes(kubeadmYaml: string): string {
  const [init, ...shared] = kubeadmYaml.split(/^---\n/m);
  const flags: { name: string }[] = parse(init).nodeRegistration.kubeletExtraArgs ?? [];
  const ownFlags = JSON.stringify(flags.filter(({ name }) => !registrationFlags.includes(name)));
  const isKubelet = (document: string): boolean => /^kind: KubeletConfiguration$/m.test(document);
  const pods = secretFingerprint(shared.filter((document) => !isKubelet(document)).join(""));
  return `pods=${pods} kubelet=${secretFingerprint(ownFlags + shared.find(isKubelet))}`;
}

export function parseRestartHashes(commandLine: unknown): RestartHashes | undefined {
  const [, pods, kubelet] = / pods=(\w+) kubelet=(\w+)$/.exec(`${commandLine}`) ?? [];
  return pods === undefined ? undefined : { pods, kubelet };
}
