// The VMs of a fake cloud, and its log of everything that happens to them.

/** With these sizes, a VM does not boot, or boots but never becomes healthy. */
export const sizes = { unbootable: "m6i.8xlarge", unhealthy: "m6i.4xlarge" };

export interface Vm {
  id: string;
  name: string;
  address: string;
  /** The properties that the provider reports. */
  properties: Record<string, unknown>;
  isRunning: boolean;
  /** The host key that host-key.sh has installed, and whether it has deleted the key of the user data. */
  finalKey?: string;
  isRetired?: boolean;
  isMember?: boolean;
  isDrained?: boolean;
}

export interface Entry {
  action: "create" | "delete" | "stop" | "start" | "change" | "drain" | "resume" | "join" | "leave";
  name: string;
  byConsole?: boolean;
  /** Whether the VM served the cluster until this action. */
  wasServing: boolean;
  /** The machines that have joined before, and that did not serve at the time, other than this machine. */
  othersDown: string[];
  /** The name of a running VM that has the address of a new VM. */
  conflict?: string;
}

export const sizeKey = (properties: Vm["properties"]) => ("instanceType" in properties ? "instanceType" : "size");
export const sizeOf = ({ properties }: Vm) => properties[sizeKey(properties)];
export const isHealthy = (vm: Vm) => vm.isRunning && sizeOf(vm) !== sizes.unhealthy;
export const isServing = (vm: Vm) => isHealthy(vm) && vm.isMember === true && !vm.isDrained;
export const isVoter = (name: string) => name.startsWith("cp-");

export class Cloud {
  vms: Vm[] = [];
  readonly log: Entry[] = [];
  /** The names that the cluster has, whether or not their VMs exist. */
  readonly members = new Set<string>();
  /** Runs after each action, and may throw to fail it. */
  onAction?: (entry: Entry) => void;
  onChange?: () => void;
  private created = 0;

  constructor(vms: Vm[]) {
    this.reset(vms);
  }

  reset(vms: Vm[]): void {
    this.vms = vms;
    this.created = Math.max(100, ...vms.map(({ id }) => Number(id.slice(2)) + 1));
    this.members.clear();
    for (const { name, isMember } of vms) if (isMember) this.members.add(name);
  }

  /** Returns the newest VM with this name or ID. */
  find(key: string): Vm | undefined {
    return this.vms.findLast(({ id, name }) => id === key || name === key);
  }

  /** Applies `change` to a VM, and logs it. */
  act(action: Entry["action"], vm: Vm, change: Partial<Vm> = {}, more: Partial<Entry> = {}): void {
    const isDown = (name: string) => !this.vms.some((each) => each.name === name && isServing(each));
    const othersDown = [...this.members].filter((name) => name !== vm.name && isDown(name));
    const entry = { action, name: vm.name, wasServing: isServing(vm), othersDown, ...more };
    Object.assign(vm, change);
    this.log.push(entry);
    this.onChange?.();
    if (!entry.byConsole) this.onAction?.(entry);
  }

  create(
    name: string,
    properties: Vm["properties"],
    address = `10.0.${this.created >> 7}.${10 + (this.created & 127)}`,
  ): Vm {
    const conflict = this.vms.find((each) => each.address === address && each.isRunning)?.name;
    const isRunning = properties[sizeKey(properties)] !== sizes.unbootable;
    const vm = { id: `i-${this.created++}`, name, address, properties, isRunning };
    this.vms.push(vm);
    this.act("create", vm, {}, { conflict });
    return vm;
  }

  delete(vm: Vm, byConsole = false): void {
    this.vms = this.vms.filter((each) => each !== vm);
    this.act("delete", vm, { isRunning: false }, { byConsole });
  }

  /** Changes a VM as a person does in the provider's console. */
  edit(name: string, properties: Vm["properties"], isRunning?: boolean): void {
    const vm = this.find(name);
    const change = { properties: { ...vm.properties, ...properties }, isRunning: isRunning ?? vm.isRunning };
    this.act("change", vm, change, { byConsole: true });
  }

  resize(name: string, size: string): void {
    this.edit(name, { [sizeKey(this.find(name).properties)]: size });
  }
}
