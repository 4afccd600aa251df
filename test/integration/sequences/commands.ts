import { type Command, pick } from "../../support/sequences/sequence";
import type { Fault, Settings, World } from "./world";

const exists = (world: World) => world.updates.length > 0;

/** An edit that the manual describes. It may be refused only if an earlier update is unfinished. */
function operation(
  name: string,
  applies: (settings: Settings) => boolean,
  edit: (settings: Settings, world: World, choice: number) => Partial<Settings> | Promise<Partial<Settings>>,
): Command<World> {
  return {
    name,
    applies: (world) => exists(world) && applies(world.settings),
    async run(world, choice) {
      const { settings } = world;
      const last = world.updates.filter(({ outcome }) => outcome !== "refused by the program").slice(-1)[0];
      await world.update({ ...settings, ...(await edit(settings, world, choice)) });
      if (last.outcome === "applied" && world.last.outcome.startsWith("refused"))
        throw new Error(`${name} was refused on a healthy cluster: ${world.last.error}`);
    },
  };
}

function accident(name: string, faults: Fault[]): Command<World> {
  return {
    name,
    applies: (world) => exists(world) && world.fault === undefined,
    async run(world, choice) {
      world.fault = pick(faults, choice);
    },
  };
}

/** Returns a name such as `key-3` that no earlier configuration has listed. */
function newName(world: World, list: "keys" | "keySets", prefix: string): string {
  return `${prefix}-${new Set(world.updates.flatMap(({ settings }) => settings[list])).size + 1}`;
}

const startMachines = (world: World, ...names: string[]) => Promise.all(names.map((name) => world.startMachine(name)));
const always = () => true;

// A replay selects by position, so add new entries at the end of these lists.
const stoppable = [
  { script: "rollout/rewrite-secrets.sh" },
  { script: "rollout/control-plane.sh", node: 0 },
  { script: "rollout/control-plane.sh", node: 1 },
  { script: "rollout/control-plane.sh", node: 2 },
  { script: "rollout/read-new-key.sh", node: 1 },
  { script: "control-plane/join.sh" },
  { script: "rollout/credentials.sh", node: 1 },
  { script: "rotation/finish.sh" },
  { script: "recovery/store.sh" },
];
const excludable = ["rollout-secrets", "rollout-cp-3", "rotation-finish"];

export const commands: Command<World>[] = [
  {
    // `create:0` has stacked etcd, and `create:1` has an external etcd.
    name: "create",
    applies: (world) => !exists(world),
    async run(world, choice) {
      const controlPlanes = await startMachines(world, "cp-1", "cp-2", "cp-3");
      const etcd = await startMachines(world, ...pick([[], ["etcd-1", "etcd-2", "etcd-3"]], choice));
      await world.update({ controlPlanes, etcd, eventTtl: "1h", keys: ["key-1"], keySets: ["initial"] });
      if (world.last.outcome !== "applied") throw new Error(world.last.error);
    },
  },
  operation("scale", always, async ({ controlPlanes: now }, world) => ({
    controlPlanes: now.length > 3 ? now.slice(0, 3) : [...now, ...(await startMachines(world, "cp-4", "cp-5"))],
  })),
  operation("replace", always, async ({ controlPlanes, etcd }, world, choice) => {
    const old = pick([...controlPlanes, ...etcd], choice);
    const machine = await world.startMachine(old.name);
    const replace = (each: typeof old) => (each === old ? machine : each);
    return { controlPlanes: controlPlanes.map(replace), etcd: etcd.map(replace) };
  }),
  operation("change-setting", always, (_, world) => ({ eventTtl: `${world.updates.length + 1}h` })),
  operation(
    "add-key",
    ({ keys }) => keys.length === 1,
    ({ keys }, world) => ({ keys: [newName(world, "keys", "key"), ...keys] }),
  ),
  operation(
    "drop-key",
    ({ keys }) => keys.length > 1,
    ({ keys }) => ({ keys: [keys[0]] }),
  ),
  operation(
    "trust-ca",
    ({ keySets }) => keySets.length === 1,
    ({ keySets }, world) => ({ keySets: [...keySets, newName(world, "keySets", "set")] }),
  ),
  operation(
    "switch-ca",
    ({ keySets }) => keySets.length > 1 && !isNewer(keySets),
    ({ keySets: [signer, other] }) => ({ keySets: [other, signer] }),
  ),
  operation(
    "retire-ca",
    ({ keySets }) => keySets.length > 1 && isNewer(keySets),
    ({ keySets }) => ({ keySets: [keySets[0]] }),
  ),
  {
    // `revert:0` applies the configuration before the current one, and larger numbers go further back.
    name: "revert",
    applies: (world) => exists(world) && listEarlier(world).length > 0,
    run: (world, choice) => world.update(pick(listEarlier(world), choice)),
  },
  {
    name: "retry",
    applies: (world) => world.last?.outcome === "interrupted",
    run: (world) => world.update(world.settings),
  },
  accident(
    "fail",
    stoppable.map((step) => ({ kind: "fail", ...step })),
  ),
  accident(
    "cancel",
    stoppable.map((step) => ({ kind: "cancel", ...step })),
  ),
  accident(
    "exclude",
    excludable.map((resource) => ({ kind: "exclude", resource })),
  ),
];

/** Whether the signing set is newer than the other set. "initial" sorts before "set-2". */
function isNewer([signer, other]: string[]): boolean {
  return signer.localeCompare(other, "en", { numeric: true }) > 0;
}

/** Returns the configurations that were accepted before, the latest first. */
function listEarlier(world: World): Settings[] {
  const accepted = world.updates.filter(({ outcome }) => !outcome.startsWith("refused"));
  return [...new Set(accepted.map(({ settings }) => settings).reverse())].slice(1);
}
