// What an operator does on purpose, except for backups and restores.
import { join } from "node:path";
import { expect } from "vitest";
import { poll } from "../../support/process";
import { type Command, pick } from "../../support/sequences/sequence";
import { changeSetting, type Edit, replace, rotateCa, rotateKey, scale } from "./edits";
import type { World } from "./world";

function editing(name: string, edit: Edit, applies: (world: World) => boolean): Command<World> {
  return {
    name,
    applies,
    async run(world, choice) {
      await edit(world, choice);
      await world.update();
    },
  };
}

/** Follows "From running nodes" of docs/recovery.md in a new project. */
async function takeOver(world: World, choice: number): Promise<void> {
  const { site } = world;
  const [adopt, install] = site.commands("From running nodes", "--backup-key ~/backup.key");
  const project = site.project();
  await project.run(adopt.replace(site.local("192.0.2.11"), world.address(pick(world.controlPlanes, choice))));
  await project.run(install);
  world.project = project;
  world.history = [];
  await world.update();
}

async function reboot(world: World, choice: number): Promise<void> {
  const { lab } = world;
  const machine = pick(world.listed, choice);
  const container = lab.container(machine);
  let over = false;
  // A container exits when its init reboots.
  const started = poll(`${machine} to shut down`, 1200, async () => {
    if (over) return;
    expect(await lab.engine("container", "inspect", "--format={{.State.Status}}", container)).toBe("exited\n");
    await lab.engine("container", "start", container);
  });
  await world.attempt(`kubeadm-ha reboot ${machine} --yes`, !world.unfinished).finally(() => {
    over = true;
  });
  await started;
}

async function issue(world: World): Promise<void> {
  const name = `user-${world.next()}`;
  const file = join(world.site.home, name);
  const { status } = await world.attempt(
    `kubeadm-ha kubeconfig issue ${name} --role view --file ${file}`,
    world.intact,
  );
  if (status !== 0) return;
  const context = world.cluster.loadBalancer.nodeLocal ? [`--context=${name}@prod/${world.working[0]}`] : [];
  await poll("the new kubeconfig to work", 30, () =>
    world.lab.kubectl([`--kubeconfig=${file}`, ...context, "get", "pods"]),
  );
  world.credentials.push({ name, file, revoked: false });
}

const issued = (world: World) => world.credentials.filter(({ revoked }) => !revoked);

async function revoke(world: World, choice: number): Promise<void> {
  const credential = pick(issued(world), choice);
  // A restore may have removed the credential's binding already.
  const exists = (await world.project.run("kubeadm-ha kubeconfig list")).includes(`${credential.name} `);
  const { status } = await world.attempt(`kubeadm-ha kubeconfig revoke ${credential.name}`, exists && world.intact);
  credential.revoked = status === 0 || !exists;
}

export const operations: Command<World>[] = [
  editing("scale", scale, (world) => !world.etcdDamaged && !world.faulty?.startsWith("cp-")),
  editing("replace", replace, (world) => !world.etcdDamaged && !world.unfinished),
  editing("change-setting", changeSetting, (world) => world.intact),
  // The manual requires a complete step before the next step.
  editing("rotate-key", rotateKey, (world) => world.healthy),
  editing("rotate-ca", rotateCa, (world) => world.healthy),
  { name: "take-over", applies: (world) => world.healthy, run: takeOver },
  { name: "issue", applies: (world) => !world.etcdDamaged, run: issue },
  { name: "revoke", applies: (world) => !world.etcdDamaged && issued(world).length > 0, run: revoke },
  {
    name: "renew",
    applies: (world) => world.intact,
    run: async (world) => void (await world.attempt("kubeadm-ha certs renew", !world.unfinished)),
  },
  { name: "reboot", applies: (world) => world.intact, run: reboot },
];
