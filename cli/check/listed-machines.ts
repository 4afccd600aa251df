// `kubeadm-ha check --ssh`: machines that are in no stack yet.

import { InstallMode } from "../../components/host/options";
import { connect } from "../init/connect";
import { byRole, destinationsOf } from "../init/destinations";
import { type MachineFlags, settingsOf } from "../init/flags";
import { sshKeysOf } from "../init/new-stack";
import { machinesConfig } from "../init/settings";
import { targetOfNewStack } from "../init/target";
import { say } from "../run-step";
import type { Target } from "./target";

/**
 * Logs in as `init` does. Unlike `init`, this does not adapt the settings to the machines, because the user's program
 * does not either. A free pod CIDR, for example, would hide that the default overlaps a route.
 */
export async function targetOfFlags(flags: MachineFlags): Promise<Target> {
  const destinations = destinationsOf(flags);
  const cluster = settingsOf(flags);
  const connected = await connect(destinations, flags);
  const machines = machinesConfig({ ...byRole(destinations, connected.inspected), bastion: connected.proxy }, cluster);
  const target = targetOfNewStack({ config: { machines, cluster }, sshKeys: sshKeysOf(connected) });
  const { kubernetesVersion, install = { mode: InstallMode.Preinstalled } } = target.options;
  say(
    `Checking for Kubernetes ${kubernetesVersion} with install.mode ${install.mode}. ` +
      "Pass your cluster's settings with --settings.",
  );
  return target;
}
