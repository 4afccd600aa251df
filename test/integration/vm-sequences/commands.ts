import { isServing, isVoter, sizes } from "../../support/cloud/cloud";
import type { Settings } from "../../support/cloud/site";
import { type Command, pick } from "../../support/sequences/sequence";
import type { Fault, World } from "./world";

const exists = ({ site }: World) => site !== undefined;
const ownVms = (world: World) => exists(world) && !world.site.settings.aws;

// A replay selects by position, so add new entries at the end of these lists. Their lengths have few common factors,
// so that one choice selects many combinations.
const flags = [
  ["--skip-preview"],
  [],
  ["--skip-preview", "--refresh"],
  ["--skip-preview", "--continue-on-error"],
  ["--refresh"],
];
const goodSizes = ["m6i.large", "m6i.xlarge", "m6i.2xlarge"];
const actions: Fault["action"][] = ["drain", "stop", "start", "resume", "leave", "create", "join"];

const otherSize = (size: unknown, choice: number) =>
  pick(
    goodSizes.filter((each) => each !== size),
    choice,
  );

function edit(
  name: string,
  change: (settings: Settings, choice: number, world: World) => Partial<Settings>,
  applies = exists,
): Command<World> {
  return {
    name,
    applies,
    run: (world, choice) => world.update(change(world.site.settings, choice, world), pick(flags, choice)),
  };
}

/** An accident in the provider's console. It leaves etcd its quorum. */
function outage(name: string, act: (world: World, machine: string) => void): Command<World> {
  const listVictims = ({ site: { cloud } }: World) => {
    const hasSpare = cloud.vms.filter((vm) => isVoter(vm.name) && isServing(vm)).length >= 3;
    return cloud.vms.filter((vm) => vm.isRunning && (hasSpare || !isVoter(vm.name)));
  };
  return {
    name,
    applies: (world) => exists(world) && listVictims(world).length > 0,
    run: async (world, choice) => act(world, pick(listVictims(world), choice).name),
  };
}

function accident(kind: Fault["kind"]): Command<World> {
  return {
    name: kind,
    applies: (world) => exists(world) && world.fault === undefined,
    async run(world, choice) {
      world.fault = { kind, action: pick(actions, choice) };
    },
  };
}

/** Removes the first name of a group, and adds a new name. */
function swapFirst(group: Record<string, number>, prefix: string, world: World, byIndex: boolean) {
  const host = world.nextHost++;
  const names = [...Object.keys(group).slice(1), `${prefix}-${host}`];
  return Object.fromEntries(names.map((name, i) => [name, byIndex ? Object.values(group)[i] : (group[name] ?? host)]));
}

/** The names of the machines that do not serve. */
export const listDown = ({ site: { cloud } }: World) =>
  [...cloud.members].filter((name) => !cloud.vms.some((vm) => vm.name === name && isServing(vm)));

export const commands: Command<World>[] = [
  // `create:0` uses VirtualMachines, and `create:1` uses AwsMachines.
  { name: "create", applies: (world) => !exists(world), run: (world, choice) => world.create(choice % 2 === 1) },
  edit("resize", ({ size, workerSize }, choice) => ({
    ...(choice % 3 !== 0 && { size: otherSize(size, choice) }),
    ...(choice % 3 !== 1 && { workerSize: otherSize(workerSize, choice) }),
  })),
  edit("break", (_, choice) => ({
    [pick(["size", "size", "workerSize"], choice)]: pick(Object.values(sizes), choice),
  })),
  edit("new-image", (_, __, { history }) => ({ revision: `r${history.length}` })),
  edit("new-provider", (_, __, { history }) => ({ site: `s${history.length}` }), ownVms),
  edit("new-names", ({ control, pools }, choice, world) =>
    choice % 2 === 0
      ? { control: swapFirst(control, "cp", world, false) }
      : { pools: { ...pools, general: swapFirst(pools.general, "w", world, false) } },
  ),
  edit("shift-names", ({ control }, _, world) => ({ control: swapFirst(control, "cp", world, true) }), ownVms),
  edit("revert", (_, choice, { history }) => history.at(-2 - (choice % 2)) ?? history[0]),
  edit("up", () => ({})),
  {
    name: "console-resize",
    applies: exists,
    async run({ site }, choice) {
      const vms = site.cloud.vms.filter(({ name }) => pick([true, false, isVoter(name)], choice) === isVoter(name));
      for (const { name } of vms) site.cloud.resize(name, pick(goodSizes, choice >> 2));
    },
  },
  outage("console-stop", ({ site }, name) => site.cloud.edit(name, {}, false)),
  outage("console-delete", ({ site }, name) => site.cloud.delete(site.cloud.find(name), true)),
  {
    name: "refresh",
    applies: exists,
    run: async (world) => void (await world.run((site) => site.pulumi("refresh", "--yes", "--skip-preview"))),
  },
  {
    // On AWS, Pulumi needs many minutes to find the protected resources' dependencies.
    name: "blocked-destroy",
    applies: ownVms,
    async run(world, choice) {
      // Pulumi would corrupt the state during an unfinished replacement of a provider, as docs/vms.md warns.
      const { resources } = (await world.site.export()).deployment;
      if (resources.filter(({ urn }) => urn.endsWith(":fake::site")).length > 1) return;
      const flag = pick([["--exclude-protected"], []], choice);
      const { log } = await world.run((site) => site.pulumi("destroy", "--yes", "--skip-preview", ...flag));
      world.violations.push(
        ...log.filter(({ wasServing }) => wasServing).map(({ name }) => `the destroy has changed ${name}`),
      );
    },
  },
  {
    // The command waits three minutes for a machine that is down, unless that machine is named.
    name: "replace",
    applies: exists,
    async run(world, choice) {
      const down = listDown(world);
      const names = down.length > 0 || choice % 6 === 0 ? down : [pick([...world.site.cloud.members], choice)];
      await world.run((site) => site.cli("replace", ...names, "--yes"));
    },
  },
  accident("cancel"),
  accident("fail"),
];
