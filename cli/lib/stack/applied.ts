// Reads from the Pulumi state what the last rollout gave each machine. Unlike a machine's baseline, the state is not
// part of a snapshot of that machine.

import { createHash } from "node:crypto";
import { gunzipSync } from "node:zlib";
import type { ListedMachine, Role } from "../../../components/remote/inventory";
import { type ResourceKind, stepName } from "../../../components/remote/step-kinds";
import { fingerprint } from "../../../components/util/fingerprint";
import { classOf, parseUrn } from "../preview/urn";
import type { Revision } from "./revision";

/** A resource of a state that was exported with `--show-secrets`. */
export interface ExportedResource {
  urn?: string;
  parent?: string;
  id?: string;
  delete?: boolean;
  inputs?: { triggers?: unknown; stdin?: unknown };
}

type Files = Record<string, string>;

/** The step that updates a machine, and the resource that Pulumi replaces as soon as the role's settings change. */
const rollouts: Partial<Record<Role, [step: ResourceKind, settings: ResourceKind]>> = {
  "control-plane": ["updateControlPlane", "controlPlaneSettings"],
  worker: ["updateWorker", "workerSettings"],
  etcd: ["updateEtcd", "etcdSettings"],
};

/** Returns the expected revisions, by machine. A machine whose rollout is unfinished has no expected revision. */
export function readRevisions(
  resources: ExportedResource[],
  { name: cluster, machines }: { name: string; machines: Pick<ListedMachine, "name" | "role">[] },
): Record<string, Revision> {
  const steps = new Map(
    resources
      .filter((each) => !each.delete && classOf(each.parent ?? "") === "Rollout")
      .map((each) => [parseUrn(each.urn ?? "").name, each]),
  );
  return Object.fromEntries(
    machines.flatMap(({ name, role }) => {
      const [step, settings] =
        rollouts[role]?.map((kind) => steps.get(stepName(kind, `${cluster}-rollout`, name))) ?? [];
      const [triggers, stdin] = [step?.inputs?.triggers, step?.inputs?.stdin].map(revealed);
      const isFinished = Array.isArray(triggers) && triggers.map(revealed).includes(fingerprint(settings?.id ?? ""));
      return isFinished && typeof stdin === "string" ? [[name, computeRevision(unpackInput(stdin))]] : [];
    }),
  );
}

function revealed(value: unknown): unknown {
  const { plaintext } = (value ?? {}) as { plaintext?: string };
  return plaintext === undefined ? value : JSON.parse(plaintext);
}

/** Returns the input files in the text that `renderStep` has created for a machine. */
function unpackInput(stdin: string): Files {
  const packed = [...stdin.matchAll(/<<'end_of_files'.*\n([^_]*)end_of_files\n/g)].at(-1)?.[1];
  if (packed === undefined) return {};
  const commands = `${gunzipSync(Buffer.from(packed, "base64"))}`;
  const unquote = (word: string): string => word.replaceAll(/'([^']*)'|\\(')/g, "$1$2");
  const found = commands.matchAll(/^printf '%s\\n' ((?:'[^']*'|[^\s'\\]|\\')+) >"\$dir"\/(.*)$/gm);
  return Object.fromEntries(
    [...found].map(([, text, path]) => [unquote(path).replace(/^input\//, ""), `${unquote(text)}\n`]),
  );
}

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/** Computes what `baseline_revision` prints on a machine that has applied these input files. */
function computeRevision(files: Files): Revision {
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

/** `APPLIED_APPROVER` in shell/kube/applied-config.sh. */
const approver = { "approver/approve.sh": "8a4e64846502f4de07f57bdec436ac05695207814e85d94f5c999c178f62ebbe" };

/** The same hash as `applied_own_fingerprint` in shell/kube/applied-config.sh. */
function hashSettings(files: Files): string {
  const paths = Object.keys(files).filter((path) =>
    /^(patches|software|approver)\/|^pki\/apiserver-etcd-client\.crt$/.test(path),
  );
  const sums: Files = {
    ...("approver/kubeadm-ha-approve.service" in files && approver),
    ...Object.fromEntries(paths.map((path) => [path, sha256(files[path])])),
  };
  const lines = Object.keys(sums)
    .sort()
    .map((path) => `${sums[path]}  ./${path}\n`);
  return sha256(files["kubeadm.yaml"] + lines.join(""));
}
