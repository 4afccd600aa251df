// Finds the remains of a CA rotation that the lost stack did not finish.

import { identityFile, signerFile } from "../../../components/kubeadm/key-sets";
import { chainFile, readCertificates } from "../../../components/util/certificates";
import { docs } from "../../../components/util/manual";
import { displayName } from "./machine-list";
import type { Survey } from "./survey";

const caFiles = ["ca.crt", "front-proxy-ca.crt", "etcd/ca.crt"].map((name) => `pki/${name}`);
/** The number of names in a warning. */
const shown = 10;

export function rotationWarnings(found: Survey): string[] {
  if (`pki/${signerFile}` in found.files)
    return [
      "a rotation is unfinished. The stack has only the signing key set, so its first update restarts the control " +
        `plane without the other set. Afterwards, run a complete rotation (${docs}/certificates.md)`,
    ];
  const names = findOutdatedTrust(found);
  if (names.length === 0) return [];
  const list = names.slice(0, shown).join(", ") + (names.length > shown ? ` and ${names.length - shown} more` : "");
  return [
    `a rotation is unfinished: a CA that this stack lacks is still trusted by ${list}. To remove that CA, run ` +
      "'pulumi up' three times: as the stack is, with cluster.certificates.keySets [initial, temporary], and with " +
      `[initial] (${docs}/certificates.md)`,
  ];
}

/** Names the machines and servers that trust a CA which the contacted node does not have. */
function findOutdatedTrust({ files, machines, cluster }: Survey): string[] {
  // Without a rotation, an additional CA is the user's own.
  if (!machines.some((each) => `pki/${identityFile}` in each.files)) return [];
  const current = fingerprints([...caFiles, `pki/${chainFile}`].map((path) => files[path]));
  const hasOther = (texts: (string | undefined)[]): boolean =>
    fingerprints(texts).some((each) => !current.includes(each));
  const { "client-ca-file": clients, "requestheader-client-ca-file": proxy } = cluster?.documents?.aggregation ?? {};
  return [
    ...(hasOther([clients, proxy]) ? ["aggregated API servers"] : []),
    ...machines.filter((each) => hasOther(caFiles.map((path) => each.files[path]))).map(displayName),
  ];
}

function fingerprints(texts: (string | undefined)[]): string[] {
  return texts.flatMap((text) => readCertificates(text ?? "") ?? []).map(({ fingerprint256 }) => fingerprint256);
}
