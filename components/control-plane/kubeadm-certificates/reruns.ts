// Decides when a step must run again because its result has expired. Each class provides the step's trigger, which
// stays as it was in earlier releases until the first rerun.

import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { StateRecord } from "../../remote/record";
import { readCertificates } from "../../util/certificates";

const hour = 3_600_000;

/** Declares the records of the classes below, and leaves their values unchanged. */
export function declareRecords(name: string, parent: pulumi.Resource, protect: boolean): void {
  for (const record of ["begun", "finished", "renewal"])
    new StateRecord(`${name}-${record}`, z.unknown(), parent, protect);
}

/** Creates new join credentials if an update resumes the joins, because the credentials expire after two hours. */
export class UploadAttempt {
  /** The trigger of the upload and of the revocation. It is the batch, unless the joins were resumed. */
  readonly trigger: pulumi.Output<string>;
  private readonly finished: StateRecord<string>;

  constructor(name: string, batch: pulumi.Output<string>, parent: pulumi.Resource, protect?: boolean) {
    const begun = new StateRecord(`${name}-begun`, z.string(), parent, protect);
    // `repair --rerun join` finds this record by its name, and deletes it.
    this.finished = new StateRecord(`${name}-finished`, z.string(), parent, protect);
    begun.write(batch, []);
    this.trigger = batch.apply(async (now) => uploadTrigger(now, await begun.previous, await this.finished.previous));
  }

  /** Records that all nodes have joined. The step's output keeps its old trigger if `--target` skips the step. */
  finish(revocation: { triggers: pulumi.Output<unknown[] | undefined> }): void {
    this.finished.write(
      revocation.triggers.apply((triggers) => `${triggers?.[0] ?? ""}`),
      [],
    );
  }
}

/** `begun` is the batch of the last update, and `finished` is the trigger of the last completed revocation. */
export function uploadTrigger(batch: string, begun?: string, finished = ""): string {
  if (begun !== batch) return batch;
  return finished.startsWith(batch) ? finished : `${batch} ${Math.floor(Date.now() / hour)}`;
}

const renewalSchema = z.object({ renewals: z.int(), due: z.number().optional() });
type Renewal = z.infer<typeof renewalSchema>;

/** Signs the administrator's certificate again in the last twelfth of its lifetime, as in the mode `pulumi`. */
export class KubeconfigRenewal {
  private readonly record: StateRecord<Renewal>;
  private readonly renewals: Promise<number>;

  constructor(name: string, parent: pulumi.Resource, protect?: boolean) {
    this.record = new StateRecord(`${name}-renewal`, renewalSchema, parent, protect);
    this.renewals = this.record.previous.then(renewalsAfter);
  }

  /** Returns the trigger of the step, which is `generation` until the first renewal. */
  trigger(generation: string): Promise<string> {
    return this.renewals.then((count) => (count === 0 ? generation : `${generation} renewal ${count}`));
  }

  store(kubeconfig: pulumi.Output<string>): void {
    this.record.write({ renewals: this.renewals, due: kubeconfig.apply(renewalTime) }, []);
  }
}

export function renewalsAfter({ renewals, due = Number.POSITIVE_INFINITY }: Renewal = { renewals: 0 }): number {
  return Date.now() < due ? renewals : renewals + 1;
}

export function renewalTime(kubeconfig: string): number | undefined {
  const [, data = ""] = /client-certificate-data: (\S+)/.exec(kubeconfig) ?? [];
  const [certificate] = readCertificates(Buffer.from(data, "base64").toString()) ?? [];
  if (certificate === undefined) return undefined;
  const [from, to] = [certificate.validFrom, certificate.validTo].map(Date.parse);
  return Math.floor(to - (to - from) / 12);
}
