// Edits of the stack configuration. An operation applies one, and an accident cancels its update.
import { pick } from "../../support/sequences/sequence";
import { readPrivateKeys } from "./keys";
import type { World } from "./world";

export type Edit = (world: World, choice: number) => Promise<unknown>;

/** Adds a worker, or removes the worker. */
export const scale: Edit = async (world) => {
  const hasWorker = world.listed.length > world.controlPlanes.length;
  const worker = hasWorker ? undefined : await world.createMachine(`worker-${world.next()}`);
  world.project.edit(({ machines }) => {
    machines.workerPools = worker ? [{ name: "general", machines: [worker] }] : undefined;
  });
};

/** Replaces the faulty machine, or a control-plane node. With an odd choice, the old machine is lost and its name stays. */
export const replace: Edit = async (world, choice) => {
  const old = world.faulty ?? pick(world.controlPlanes, choice >> 1);
  const keepsName = choice % 2 === 1;
  if (keepsName) await world.deleteMachine(old);
  const machine = await world.createMachine(keepsName ? old : old.replace(/\d+/, `${world.next()}`));
  world.project.edit(({ machines }) => {
    const list = old.startsWith("cp-") ? machines.controlPlanes : machines.workerPools[0].machines;
    list[list.findIndex(({ name }) => name === old)] = machine;
  });
};

export const changeSetting: Edit = async (world) =>
  world.project.edit(({ cluster }) => {
    cluster.scheduler = { extraArgs: { "kube-api-burst": `${100 + world.next()}` } };
  });

/** The next step of docs/security.md: puts a new encryption key first, or removes the other keys. */
export const rotateKey: Edit = async (world) =>
  world.project.edit(({ cluster }) => {
    const keys = cluster.security?.encryption?.keys ?? ["key-1"];
    const encryption = { keys: keys.length === 1 ? [`key-${world.next()}`, ...keys] : [keys[0]] };
    cluster.security = { ...cluster.security, encryption };
  });

/** The next phase of docs/certificates.md. A newer key set has a higher number. */
export const rotateCa: Edit = async (world) => {
  const [first, second] = world.cluster.certificates?.keySets ?? ["initial"];
  const number = (name: string) => Number(name.replace(/\D/g, ""));
  let keySets = [second, first];
  if (second === undefined) {
    keySets = [first, `set-${world.next()}`];
    world.exposedKeys = await readPrivateKeys(world.lab, world.listed);
  } else if (number(first) > number(second)) {
    keySets = [first];
    if (world.text.includes("kubeadm-ha:authorities"))
      await world.project.run("pulumi config rm authorities; pulumi config rm --path importedKeys.serviceAccount");
  }
  world.project.edit(({ cluster }) => {
    cluster.certificates = { ...cluster.certificates, keySets };
  });
};
