import assert from "node:assert/strict";
import { join } from "node:path";
import { buildCloudImages, cloudImage } from "../../support/cloud-init/image";
import { Lab } from "../../support/cluster/lab";
import { labEnvironment, root } from "../../support/place";
import { output, pause, Running } from "../../support/process";
import { Library } from "../../support/pulumi/library";

/** A lab cluster in a user's own project, which creates its machines with VirtualMachines. */
export class VmLab extends Lab {
  private library?: Library;
  private settings = {
    system: "debian-12",
    revision: 0,
    size: 1,
    sizes: {},
    cloudInit: undefined,
    privateAddresses: {},
    /** The folder whose dist/ has the components and the command. The project has a copy of the current build. */
    checkout: ".",
  };

  override async begin() {
    await super.begin();
    this.library = await Library.begin("vms/containers.js");
    await buildCloudImages(this.facts, await labEnvironment(this.stack));
  }

  override down() {
    this.library?.end();
    return output([join(root, "lab/down"), "--lost"], { deadline: 300, env: { ...process.env, STACK: this.stack } });
  }

  addWorkers() {
    this.workers.push("general-1", "general-2");
    const machines = this.workers.map((name, i) => this.another(name, 21 + i));
    this.configure({ machines: { workerPools: [{ name: "general", machines }] } });
  }

  removeWorker(name: string) {
    this.workers.splice(this.workers.indexOf(name), 1);
    const machines = this.configured.workerPools[0].machines.filter((machine) => machine.name !== name);
    this.configure({ machines: { workerPools: machines.length > 0 ? [{ name: "general", machines }] : [] } });
    this.edit();
  }

  edit(change = {}) {
    Object.assign(this.settings, change);
    this.library.write({ ...this.config, ...this.settings, lab: this.stack, image: cloudImage(this.settings.system) });
  }

  override container(machine: string) {
    return super.container(this.workers.includes(machine) ? `${machine}-r${this.settings.revision}` : machine);
  }

  override start(...args: string[]) {
    return this.startInProject(["pulumi", ...args]);
  }

  startCli(...args: string[]) {
    return this.startInProject([process.execPath, `${this.settings.checkout}/dist/cli/main.js`, ...args]);
  }

  /** Runs `kubeadm-ha`, which must succeed, and returns its standard output. */
  async cli(...args: string[]) {
    const { status, stdout, output } = await this.startCli(...args).ended;
    assert.equal(status, 0, output);
    return stdout;
  }

  reboot(...machines: string[]) {
    return this.allowReboots(this.startCli("reboot", "--yes", ...machines));
  }

  /** Waits for a command, which must succeed. A container exits when it reboots, so this starts it again. */
  async allowReboots(command: Running) {
    for (; !command.over; await pause(1000)) {
      const filters = ["--filter=status=exited", `--filter=name=${this.stack}`];
      const exited = (await this.engine("ps", "--all", "--quiet", ...filters)).trim();
      if (exited !== "") await this.engine("start", ...exited.split("\n"));
    }
    assert.equal((await command.ended).status, 0, command.output);
  }

  /** The major version of Debian on each machine. */
  readSystems() {
    return Promise.all(
      this.machines.map(async (name) => Number.parseInt(await this.on(name, "cat /etc/debian_version"), 10)),
    );
  }

  private startInProject(command: string[]) {
    const { directory, environment } = this.library.project;
    // An interrupted update needs its checkpoints.
    const { PULUMI_SKIP_CHECKPOINTS, PULUMI_EXPERIMENTAL, ...env } = environment;
    return new Running(command, { cwd: directory, env, deadline: 1500 }).lowerPriority();
  }
}
