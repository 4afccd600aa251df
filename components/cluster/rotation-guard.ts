// Checks an edit of `certificates.keySets`, and records that its phase has begun.

import * as pulumi from "@pulumi/pulumi";
import { initialKeySet, keySetNames } from "../kubeadm/key-sets";
import type { KeySet } from "../pki/key-set";
import { listStoredNames } from "../remote/renames";
import { type Edit, edited, isComplete, listText, orderProblem, unedited } from "../rotation/phases";
import { KeyRotation } from "../rotation/rotation";
import { refuseProblems } from "../util/errors";
import { urnOf } from "../util/sdk-internals";
import type { ClusterRecord, Guard, GuardedSpec } from "./guard";
import type { ClusterSpec } from "./validation/cluster-spec";

/** The state of the CA rotation in this update. */
export interface Rotation {
  component: KeyRotation;
  edit: Edit;
  /** The steps that must pass before any machine is modified. */
  checks: pulumi.Resource[];
}

/** Resolves after the guard has passed. A cluster that has never set `certificates.keySets` gets no resources. */
export async function checkRotation(
  spec: GuardedSpec,
  guard: Guard,
  parent: pulumi.Resource,
): Promise<Rotation | undefined> {
  await guard.passed;
  const { name, controlPlanes, workers, options, stack } = spec;
  const usesKeySets = await guard.usesKeySets();
  // A first phase that stops early leaves protected records. Pulumi cannot delete them if the edit is then reverted.
  if (!usesKeySets && !(await listStoredNames("KeyRotation")).includes(`${name}-rotation`)) return undefined;
  const previous = await guard.previous;
  const { kubernetesVersion, upgrade } = options;
  const rotation = new KeyRotation(
    `${name}-rotation`,
    { controlPlanes, workers, kubernetesVersion, ...upgrade, protect: spec.protect },
    { parent },
  );
  const begun = await rotation.begun.previous;
  if (!usesKeySets && begun === undefined) return undefined;
  const last = begun ?? unedited(initialKeySet);
  const isFinished = isComplete(last, await rotation.finished.previous);
  const sets = keySetNames(options.certificates);
  const isNew = previous?.generation !== spec.generation;
  const message = isNew ? creationProblem(sets) : editProblem(spec, previous, last, isFinished);
  const path = `${stack?.paths.options ?? ""}certificates.keySets`;
  refuseProblems(message ? [{ path, message }] : [], stack ? undefined : `KubeadmCluster "${name}"`);

  const edit = isNew ? unedited(sets[0], last) : edited(last, isFinished, sets);
  const checks = rotation.check(edit);
  await Promise.all(checks.map(urnOf));
  return { component: rotation, edit, checks };
}

/**
 * Records the edit in the Pulumi state, with the certificate that identifies the cluster. Returns that certificate, or
 * undefined if the cluster has never had a different key set.
 */
export function recordRotation(
  rotation: Promise<Rotation | undefined>,
  sets: KeySet[],
  importedIdentity?: string,
): pulumi.Output<string | undefined> {
  const record = async ({ component, edit }: Rotation): Promise<pulumi.Input<string | undefined>> => {
    const first = sets.find(({ name }) => name === edit.first);
    const identity = importedIdentity ?? first?.etcd.certPem ?? (await component.begun.previous)?.identity;
    component.begun.write({ ...edit, identity }, []);
    return identity;
  };
  return pulumi.output(rotation.then((found) => (found ? record(found) : importedIdentity))).apply((pem) => pem);
}

function creationProblem(sets: string[]): string | undefined {
  if (sets.length === 1) return undefined;
  return (
    `${listText(sets)} needs a cluster that this stack has already updated; ` +
    `first run 'pulumi up' with [${sets[0]}]`
  );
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
    return (
      `"${initialKeySet}" cannot sign again, because its etcd CA key is lost; ` + `continue with ${listText(last.sets)}`
    );
  return orderProblem(last, isFinished, sets);
}
