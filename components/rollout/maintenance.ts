import * as pulumi from "@pulumi/pulumi";
import { type CertificateOptions, KeyAlgorithm } from "../kubeadm/certificate-options";
import { leafHours } from "../kubeadm/validity";
import { codeRevision } from "../remote/installed-scripts";
import { runOn } from "../remote/run-on";
import { runOnEach } from "../remote/run-on-any";
import { stepKinds } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { quote } from "../util/shell-words";

export interface MaintenanceArgs {
  /** The control-plane nodes and the members of an external etcd. */
  machines: ManagedMachine[];
  /** The control-plane nodes and the workers. */
  nodes: ManagedMachine[];
  loadBalancers?: ManagedMachine[];
  certificates?: CertificateOptions;
  /** The directory of node-exporter's textfile collector. */
  metricsDirectory?: string;
  /** The checksum of the bundle, if the nodes are installed from one. */
  bundle?: pulumi.Input<string>;
  /** Returns what the steps on a machine wait for. Without a machine, it is for the step that runs on all nodes. */
  after(machine?: ManagedMachine): pulumi.ResourceOptions["dependsOn"];
}

/** Sets up certificate renewal, drift detection and the protection of the control plane. Restarts nothing. */
export class Maintenance extends pulumi.ComponentResource {
  constructor(name: string, args: MaintenanceArgs, opts?: pulumi.ComponentResourceOptions) {
    super("kubeadm-ha:index:Maintenance", name, {}, opts);
    const optionsFor = (machine?: ManagedMachine): pulumi.CustomResourceOptions => ({
      parent: this,
      dependsOn: args.after(machine),
    });
    const also = [codeRevision([stepKinds.scheduleRenewal.script])];
    const step = { args: ["install"], input: { settings: renderSettings(args) }, also, deadline: 120 };
    for (const machine of args.machines) runOn("scheduleRenewal", name, { ...step, machine }, optionsFor(machine));
    for (const machine of args.loadBalancers ?? [])
      runOn("recordBaseline", name, { machine, args: [], input: {}, deadline: 60 }, optionsFor(machine));
    const protection = { ...step, input: {}, also: [codeRevision([stepKinds.protectHost.script])] };
    for (const machine of [...args.machines, ...(args.loadBalancers ?? [])])
      runOn("protectHost", name, { ...protection, machine }, optionsFor(machine));
    // New machines do not rerun this step, because the installation pins their images, and the join pins their names.
    const skipped =
      "so its node name and its images are not pinned; later, run 'kubeadm-ha repair --rerun settings --yes'";
    const replaceOn = args.bundle === undefined ? [] : [args.bundle];
    const words = args.bundle === undefined ? [] : ["bundle"];
    const names = { machines: args.nodes, args: words, input: {}, deadline: 900, replaceOn, skipped };
    runOnEach("pinNames", name, names, optionsFor());
    this.registerOutputs();
  }
}

function renderSettings({ certificates = {}, metricsDirectory }: MaintenanceArgs): string {
  const values = {
    AUTOMATIC: `${certificates.autoRenew ?? true}`,
    VALIDITY: `${leafHours(certificates)}h`,
    ALGORITHM: certificates.keyAlgorithm ?? KeyAlgorithm.EcdsaP256,
    ...(metricsDirectory !== undefined && { METRICS: metricsDirectory }),
  };
  return Object.entries(values)
    .map(([key, value]) => `${key}=${quote(value)}\n`)
    .join("");
}
