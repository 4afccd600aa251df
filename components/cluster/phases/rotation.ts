import * as pulumi from "@pulumi/pulumi";
import { initialKeySet, keySetNames } from "../../kubeadm/key-sets";
import type { KeySet } from "../../pki/key-set";
import { type Edit, edited, isComplete, listText, orderProblem, unedited } from "../../rotation/phases";
import { KeyRotation } from "../../rotation/rotation";
import { refuseProblems } from "../../util/errors";
import { urnOf } from "../../util/sdk-internals";
import { type ClusterRecord, type Guard, stackContexts } from "../guard";
import type { ClusterSpec } from "../validation/cluster-spec";

export interface StartedRotation {
  /** Resolves if the guard has passed and the phase may start. */
  passed: Promise<pulumi.Resource[]>;
  /** How often the signing key set has changed, including this update. */
  signerChanges: Promise<number | undefined>;
  /** Returns the certificate that identifies the cluster, or undefined if it has never had a different key set. */
  identity(sets: KeySet[]): pulumi.Output<string | undefined>;
  /** Completes the phase after the given resource. Resolves to the steps to wait for. */
  finish(caCertificate: pulumi.Output<string>, after: pulumi.Resource): Promise<pulumi.Resource[]>;
}

type ProtectedSpec = ClusterSpec & { protect: boolean };

interface Begun {
  rotation: KeyRotation;
  edit: Edit;
  checks: pulumi.Resource[];
}

/** Checks and records an edit of `certificates.keySets`. A cluster that has never set that option gets no resources. */
export function startRotation(spec: ProtectedSpec, guard: Guard, parent: pulumi.Resource): StartedRotation {
  const begun = guard.passed.then(async () =>
    (await guard.usesKeySets()) ? begin(spec, await guard.previous, parent) : undefined,
  );
  const imported = spec.options.importedKeys?.identity;
  const record = async ({ rotation, edit }: Begun, sets: KeySet[]): Promise<pulumi.Input<string | undefined>> => {
    const first = sets.find(({ name }) => name === edit.first);
    const identity = imported ?? first?.etcd.certPem ?? (await rotation.begun.previous)?.identity;
    rotation.begun.write({ ...edit, identity }, []);
    return identity;
  };
  return {
    passed: begun.then((found) => found?.checks ?? []),
    signerChanges: begun.then((found) => found?.edit.signerChanges),
    identity: (sets) =>
      pulumi.output(begun.then((found) => (found ? record(found, sets) : imported))).apply((pem) => pem),
    finish: (ca, after) => begun.then((found) => found?.rotation.finish(found.edit, ca, after) ?? []),
  };
}

async function begin(
  spec: ProtectedSpec,
  previous: ClusterRecord | undefined,
  parent: pulumi.Resource,
): Promise<Begun> {
  const { name, controlPlanes, workers, options } = spec;
  const { kubernetesVersion, upgrade } = options;
  const rotation = new KeyRotation(
    `${name}-rotation`,
    { controlPlanes, workers, kubernetesVersion, ...upgrade, protect: spec.protect },
    { parent },
  );
  const last = (await rotation.begun.previous) ?? unedited(initialKeySet);
  const isFinished = isComplete(last, await rotation.finished.previous);
  const sets = keySetNames(options.certificates);
  const isNew = previous?.generation !== spec.generation;
  const stack = stackContexts.get(options);
  const message = isNew ? creationProblem(sets) : editProblem(spec, previous, last, isFinished);
  const path = `${stack?.paths.options ?? ""}certificates.keySets`;
  refuseProblems(message ? [{ path, message }] : [], stack ? undefined : `KubeadmCluster "${name}"`);

  const edit = isNew ? unedited(sets[0], last) : edited(last, isFinished, sets);
  const checks = rotation.check(edit);
  await Promise.all(checks.map(urnOf));
  return { rotation, edit, checks };
}

function creationProblem(sets: string[]): string | undefined {
  if (sets.length === 1) return undefined;
  return `${listText(sets)} needs a cluster that this stack has already updated; first run 'pulumi up' with [${sets[0]}]`;
}

function editProblem(
  { options, etcdKeyIsLost }: ClusterSpec,
  { version }: ClusterRecord,
  last: Edit,
  isFinished: boolean,
): string | undefined {
  const sets = keySetNames(options.certificates);
  const isRotating = !isFinished || sets.length > 1 || last.sets.length > 1;
  if (isRotating && version !== undefined && version !== options.kubernetesVersion)
    return (
      `the rotation to ${listText(sets)} cannot be combined with an upgrade to ${options.kubernetesVersion}; ` +
      `keep kubernetesVersion ${version} until one key set remains on every machine`
    );
  if (etcdKeyIsLost && last.sets[1] === initialKeySet)
    return `"${initialKeySet}" cannot sign again, because its etcd CA key is lost; continue with ${listText(last.sets)}`;
  return orderProblem(last, isFinished, sets);
}
