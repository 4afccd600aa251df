// `kubeadm-ha check --ssh`: machines that are in no stack yet.

import { InstallMode } from "../../components/host/options";
import type { Target } from "../lib/check/target";
import { connect } from "../lib/login/connect";
import { byRole, resolveDestinations } from "../lib/login/destinations";
import type { MachineFlags } from "../lib/login/flags";
import { readChosenSettings } from "../lib/new-stack/chosen-settings";
import { machinesConfig } from "../lib/new-stack/settings";
import { sshKeysOf } from "../lib/new-stack/stored-keys";
import { targetOfNewStack } from "../lib/new-stack/target";
import { say } from "../lib/output";

/**
 * Logs in as `init` does. Unlike `init`, this does not adapt the settings to the machines, because the user's program
 * does not either. A free pod CIDR, for example, would hide that the default overlaps a route.
 */
export async function targetOfFlags(flags: MachineFlags): Promise<Target> {
  const destinations = resolveDestinations(flags);
  const cluster = readChosenSettings(flags);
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
