// What a machine reports after a rollout (`baseline_revision` in shell/host/baseline.sh), computed from the rollout's
// input. The state records these values. Unlike a machine's baseline, the state is not part of that machine's snapshot.

import { createHash } from "node:crypto";
import { z } from "zod";
import type { Files } from "../remote/step-kinds";
import { fingerprint } from "../util/fingerprint";

const revisionSchema = z.object({
  // Absent on an external etcd member, and while a rollout changes the machine.
  settings: z.string().optional(),
  cas: z.array(z.string()),
  // The keys that encrypt Secrets. The first key is the write key.
  keys: z.array(z.object({ name: z.string(), fingerprint: z.string() })),
});

/** Identifies the settings and keys of a machine by their hashes. Never print the hashes: they cover passwords. */
export type Revision = z.infer<typeof revisionSchema>;

/** The revisions by machine. A revision is valid only after the machine's step has run with the same `input`. */
export const revisionsSchema = z.record(z.string(), z.object({ input: z.string(), revision: revisionSchema }));

/** Identifies the input of a step. `hashes` is the step's trigger with the hash of each input file. */
export function identifyInput(hashes: object): string {
  const lines = Object.entries(hashes).map(([path, hash]) => `${path} ${hash}`);
  return fingerprint(...lines.sort());
}

export function computeRevision(files: Files): Revision {
  const certificates = (files["pki/ca.crt"] ?? "").matchAll(/^-----BEGIN .*\r?\n([^-]*)/gm);
  const keys = (files["security/encryption.yaml"] ?? "").matchAll(/- identity:|- name: (\S+)\s+secret: (\S+)/g);
  return {
    settings: "kubeadm.yaml" in files ? hashSettings(files) : undefined,
    cas: [...certificates].map(([, base64]) => sha256(base64.replaceAll(/\s/g, ""))),
    keys: [...keys].map(([, name = "identity", secret = ""]) => ({
      name: name.replaceAll('"', ""),
      fingerprint: sha256(secret.replaceAll('"', "")),
    })),
  };
}

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/** `APPLIED_APPROVER` in shell/kube/applied-config.sh. */
const approver = { "approver/approve.sh": "8a4e64846502f4de07f57bdec436ac05695207814e85d94f5c999c178f62ebbe" };

/** The same hash as `applied_own_fingerprint` in shell/kube/applied-config.sh. */
function hashSettings(files: Files): string {
  // On a machine, every input file ends with a newline.
  const read = (path: string): string => `${files[path].replace(/\n$/, "")}\n`;
  const paths = Object.keys(files).filter((path) =>
    /^(patches|software|approver)\/|^pki\/apiserver-etcd-client\.crt$/.test(path),
  );
  const sums: Files = {
    ...("approver/kubeadm-ha-approve.service" in files && approver),
    ...Object.fromEntries(paths.map((path) => [path, sha256(read(path))])),
  };
  const lines = Object.keys(sums)
    .sort()
    .map((path) => `${sums[path]}  ./${path}\n`);
  return sha256(read("kubeadm.yaml") + lines.join(""));
}
