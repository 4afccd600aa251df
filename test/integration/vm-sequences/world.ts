// One stack on the fake cloud, and the history of its settings.

import type { Entry } from "../../support/cloud/cloud";
import { type Result, type Settings, Site } from "../../support/cloud/site";
import { findViolations } from "./invariants";

/** An accident. It hits the first action of its kind that Pulumi takes. */
export interface Fault {
  kind: "cancel" | "fail";
  action: Entry["action"];
}

export class World {
  site?: Site;
  /** The settings that an update has applied or begun to apply, oldest first. */
  readonly history: Settings[] = [];
  /** The violations of the invariants. */
  readonly violations: string[] = [];
  fault?: Fault;
  last?: Result;
  /** The last part of the next new address. */
  nextHost = 40;

  async create(aws: boolean): Promise<void> {
    this.site = await Site.create({ aws });
    this.history.push(this.site.settings);
  }

  /** Runs `pulumi up` with an edit. A user discards an edit that has failed without any effect on the VMs. */
  async update(change: Partial<Settings>, flags: string[]): Promise<void> {
    const before = this.site.settings;
    this.site.edit(change);
    const { status, log } = await this.run((site) => site.pulumi("up", "--yes", ...flags));
    if (status !== 0 && log.length === 0) this.site.settings = before;
    else this.history.push(this.site.settings);
  }

  /** Runs a command with the pending fault, and checks its log. */
  async run(command: (site: Site) => Promise<Result>): Promise<Result> {
    const { site, fault } = this;
    site.hasCheckpoints = fault?.kind === "cancel";
    site.cloud.onAction = ({ action }) => {
      if (action !== this.fault?.action) return;
      this.fault = undefined;
      if (fault.kind === "cancel") site.running.crash();
      throw new Error("the test stopped this step");
    };
    this.last = await command(site);
    site.cloud.onAction = undefined;
    const { control, pools } = site.settings;
    this.violations.push(...findViolations(this.last.log, [control, ...Object.values(pools)].flatMap(Object.keys)));
    if (this.last.status === null) await site.pulumi("cancel", "--yes");
    if (this.last.status !== 0) await this.deleteUnknownVms();
    return this.last;
  }

  /** The manual tells the user to delete a VM that Pulumi was creating when it was killed. */
  private async deleteUnknownVms(): Promise<void> {
    const ids = (await this.site.export()).deployment.resources.map(({ id }) => id);
    for (const vm of this.site.cloud.vms) if (!ids.includes(vm.id)) this.site.cloud.delete(vm, true);
  }
}
