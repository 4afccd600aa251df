import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { planBatches } from "../machine-spec/order";
import { listWithRoles } from "../remote/inventory";
import { StateRecord } from "../remote/record";
import { runOn } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { dataDeadline } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { fingerprint } from "../util/fingerprint";
import { type Edit, editSchema, phaseOf } from "./phases";

const recordSchema = editSchema.extend({ identity: z.string().optional() });

export interface KeyRotationArgs {
  controlPlanes: ManagedMachine[];
  workers: ManagedMachine[];
  kubernetesVersion: string;
  maxUnavailable?: number;
  protect?: boolean;
}

/** The steps before and after the rollout of a new value of `certificates.keySets`, and the progress of that edit. */
export class KeyRotation extends pulumi.ComponentResource {
  readonly begun: StateRecord<z.infer<typeof recordSchema>>;
  /** The serial number of the last edit that has reached every machine. */
  readonly finished: StateRecord<number>;

  constructor(
    private readonly name: string,
    private readonly args: KeyRotationArgs,
    opts: pulumi.ComponentResourceOptions,
  ) {
    super("kubeadm-ha:index:KeyRotation", name, {}, opts);
    this.begun = new StateRecord(`${name}-begun`, recordSchema, this, args.protect);
    this.finished = new StateRecord(`${name}-finished`, z.int(), this, args.protect);
  }

  /** Stops the update if the phase would break something that the stack does not manage. */
  check(edit: Edit): pulumi.Resource[] {
    const phase = phaseOf(edit);
    if (phase === undefined) return [];
    const { controlPlanes: machines, workers, kubernetesVersion } = this.args;
    const input = { nodes: [...machines, ...workers].map(({ name }) => `${name}\n`).join("") };
    const args = [phase, `${edit.sets}`, kubernetesVersion];
    const step = { machines, args, input, deadline: dataDeadline, replaceOn: [`${edit.serial}`, phase] };
    return [runOnAny("checkRotation", this.name, step, { parent: this })];
  }

  /** Updates the kubelets and the pods. The control plane must be updated first, because it signs for them. */
  finish(edit: Edit, caCertificate: pulumi.Output<string>, after: pulumi.Resource[]): pulumi.Resource[] {
    const phase = phaseOf(edit);
    if (phase === undefined) return [];
    const { controlPlanes, workers, maxUnavailable } = this.args;
    const common = { input: { "pki/ca.crt": caCertificate }, deadline: 1800 };
    const serial = `${edit.serial}`;
    const nodes = listWithRoles({ controlPlanes, workerPools: [{ machines: workers }] });
    const kubelets = planBatches(nodes, maxUnavailable).reduce<pulumi.Resource[]>(
      (dependsOn, batch) =>
        batch.map(({ machine }) => {
          const step = { ...common, machine, args: [machine.name], also: [serial] };
          return runOn("rotateKubelet", this.name, step, { parent: this, dependsOn });
        }),
      after,
    );
    const replaceOn = [serial, phase, pulumi.unsecret(caCertificate).apply((text) => fingerprint(text))];
    const step = { ...common, machines: controlPlanes, args: [phase], replaceOn };
    const last = runOnAny("finishRotation", this.name, step, { parent: this, dependsOn: kubelets });
    // The step's output keeps its old trigger if `--target` skips the step.
    this.finished.write(
      last.triggers.apply((triggers) => Number(triggers?.[0] ?? 0)),
      [],
    );
    return [last];
  }
}
