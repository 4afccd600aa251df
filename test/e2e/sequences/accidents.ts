// What happens to a cluster by mistake.
import { writeFileSync } from "node:fs";
import { expect } from "vitest";
import { pause, poll } from "../../support/process";
import { type Command, pick } from "../../support/sequences/sequence";
import { hasKeysOf } from "./backups";
import { changeSetting, rotateCa, rotateKey, scale } from "./edits";
import { damageData, endFault, powerCycle, startFault } from "./faults";
import { readHolders } from "./invariants";
import { type Fault, namesIn, type World } from "./world";

/** The earlier configurations, newest first, that list the current control-plane nodes and no deleted machine. */
function earlierTexts(world: World): string[] {
  const isUsable = (text: string) =>
    world.controlPlanes.every((name) => text.includes(`address: ${world.address(name)}\n`)) &&
    namesIn(text).every((name) => world.machines.has(name) && !world.faults.has(name));
  return world.history.filter((text) => text !== world.text && isUsable(text)).reverse();
}

/** Applies an earlier configuration. If the update fails, the operator withdraws the edit. */
async function revert(world: World, choice: number): Promise<void> {
  const current = world.text;
  writeFileSync(world.project.file, pick(earlierTexts(world), choice));
  if (await world.update(false)) return;
  writeFileSync(world.project.file, current);
  world.recordConfiguration();
}

/** Kills Pulumi at one of the first remote steps of an update, and then follows docs/troubleshooting.md. */
async function cancel(world: World, choice: number): Promise<void> {
  await pick([changeSetting, rotateKey, rotateCa, scale], choice)(world, choice);
  world.recordConfiguration();
  const steps = 1 + (choice >> 2);
  const up = world.project.start("pulumi up --skip-preview");
  try {
    await poll(`step ${steps}`, 900, () =>
      expect(
        up.over || up.output.split(/command:remote:Command \S+ creat(?:ing|ing replacement) \(0s/).length > steps,
      ).toBe(true),
    );
  } finally {
    up.crash();
  }
  await up.ended;
  world.unfinished = true;
  await world.project.run("pulumi cancel; pulumi refresh --clear-pending-creates --skip-preview");
  await world.site.trust(world.project);
}

/**
 * Stops a key rotation at its most dangerous point: the API servers write with a key that no Secret uses. A new Secret
 * would protect that key, so none is written until the next update has ended.
 */
async function cancelBeforeReencryption(world: World): Promise<void> {
  await rotateKey(world, 0);
  world.recordConfiguration();
  await world.project.run("pulumi up --skip-preview --exclude '**::*-rollout-secrets'");
  world.unfinished = true;
  world.writes.skipsSecrets = true;
  const isLoaded = `kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 \
    --tls-server-name kubernetes get --raw /metrics >/run/metrics
    grep -q "last_config_info.*$(sha256sum </etc/kubernetes/security/encryption.yaml | cut -c1-64)" /run/metrics`;
  for (const node of world.controlPlanes) await poll(`${node} to load the key`, 90, () => world.lab.on(node, isLoaded));
}

/** Corrupts the data of two members, so that only a restore helps. */
async function damageEtcd(world: World, choice: number): Promise<void> {
  if (!(await hasKeysOf(world, world.backups.at(-1)))) return;
  const spared = pick(world.controlPlanes, choice);
  const victims = world.controlPlanes.filter((name) => name !== spared);
  await damageData(world, victims, "corrupt");
}

const returning = (world: World) => world.removed.filter((name) => world.faults.has(name));

/** Ends the fault of a removed machine. With an odd choice, the machine also reboots. */
async function reconnect(world: World, choice: number): Promise<void> {
  const machine = pick(returning(world), choice >> 1);
  await endFault(world, machine);
  if (choice % 2 === 1) await powerCycle(world, machine);
  // keepalived claims an address within a few seconds.
  for (const end = Date.now() + 20_000; Date.now() < end; await pause(500))
    expect(await readHolders(world), "the holders of the virtual IP").not.toContain(machine);
}

function causing(name: string, fault: Fault, victims: (world: World) => string[]): Command<World> {
  return {
    name,
    applies: (world) => world.healthy && victims(world).length > 0,
    run: (world, choice) => startFault(world, pick(victims(world), choice), fault),
  };
}

export const accidents: Command<World>[] = [
  { name: "revert", applies: (world) => world.intact && earlierTexts(world).length > 0, run: revert },
  { name: "cancel", applies: (world) => world.healthy, run: cancel },
  {
    name: "cancel-reencryption",
    applies: (world) => world.healthy && (world.cluster.security?.encryption?.keys.length ?? 1) === 1,
    run: cancelBeforeReencryption,
  },
  causing("cut-link", "link-down", (world) => world.listed),
  causing("partition", "partitioned", (world) => world.controlPlanes),
  causing("power-off", "off", (world) => world.listed),
  causing("move-manifest", "manifest-moved", (world) => world.controlPlanes),
  causing("roll-back-disk", "rolled-back", (world) => world.controlPlanes.filter((name) => name === world.snapshot)),
  {
    name: "end-fault",
    applies: ({ faulty, faults }) => faulty !== undefined && faults.get(faulty) !== "rolled-back",
    async run(world) {
      await endFault(world, world.faulty);
      if (!world.unfinished) await world.awaitHealth();
    },
  },
  { name: "damage-etcd", applies: (world) => world.healthy && world.backups.length > 0, run: damageEtcd },
  { name: "reconnect", applies: (world) => !world.unfinished && returning(world).length > 0, run: reconnect },
];
