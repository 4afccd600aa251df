import * as pulumi from "@pulumi/pulumi";
import { instanceOf } from "../machine-spec/machine";
import { runOnAny, runOnEach } from "../remote/run-on-any";
import type { Files } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { fingerprint, registerGuessableSecret, secretFingerprint } from "../util/fingerprint";
import { notRecovered } from "../util/problems";
import { prefixPaths } from "../util/shell-words";
import { replaceAt } from "../util/tree";
import type { SavedSettings } from "./format";

export interface RecoveryArgs {
  controlPlanes: ManagedMachine[];
  etcdMachines: ManagedMachine[];
  generation: string;
  /** The input files of seal.sh. `recipients` is empty unless backups are encrypted. */
  sealing: pulumi.Output<Files<"recipients" | "way">>;
}

type Dependencies = pulumi.ResourceOptions["dependsOn"];

/** Keeps on the machines what is needed to rebuild the stack after its state is lost. */
export class Recovery extends pulumi.ComponentResource {
  constructor(
    private readonly name: string,
    private readonly args: RecoveryArgs,
    opts: pulumi.ComponentResourceOptions,
  ) {
    super("kubeadm-ha:index:Recovery", name, {}, opts);
  }

  /** Returns the keys that only the control-plane nodes have, encrypted. Empty if no node could encrypt them. */
  nodeKeys(caCertificate: pulumi.Output<string>, dependsOn: Dependencies): pulumi.Output<string> {
    const { controlPlanes: machines, sealing } = this.args;
    const input = pulumi.all([sealing, caCertificate]).apply(([files, ca]) => ({ ...files, "pki/ca.crt": ca }));
    const replaceOn = [pulumi.unsecret(input).apply((files) => fingerprint(files.recipients, files["pki/ca.crt"]))];
    const step = { machines, args: [], input, deadline: 600, reads: true, replaceOn };
    const { stdout } = runOnAny("sealNodeKeys", this.name, step, { parent: this, dependsOn });
    return stdout.apply((text) => /-----BEGIN AGE.*FILE-----/s.exec(text ?? "")?.[0] ?? "");
  }

  /** Gives the machines of an external etcd the keys that their backups must contain. */
  storeKeys(files: pulumi.Output<Record<"plain" | "secret", Files>>, dependsOn: Dependencies): pulumi.Resource {
    return this.store("storeKeys", this.args.etcdMachines, files, dependsOn);
  }

  storeSettings(settings: pulumi.Output<SavedSettings>, dependsOn: Dependencies): void {
    const files = settings.apply((saved) => {
      const complete = JSON.stringify(saved);
      const masked: SavedSettings = JSON.parse(complete);
      // The machines know each other's addresses anyway, and a recovery cannot start without them.
      for (const keys of saved.secrets)
        if (keys[0] === "cluster" || keys[0] === "aws" || keys[3] === "kubelet")
          replaceAt(masked.config, keys, notRecovered);
      if (saved.secrets.length > 0) registerGuessableSecret(complete);
      return {
        plain: { "settings.json": JSON.stringify(masked, undefined, 2) },
        secret: { "settings.json": complete },
      };
    });
    this.store("storeSettings", [...this.args.controlPlanes, ...this.args.etcdMachines], files, dependsOn);
  }

  private store(
    kind: "storeKeys" | "storeSettings",
    machines: ManagedMachine[],
    files: pulumi.OutputInstance<Record<"plain" | "secret", Files>>,
    dependsOn: Dependencies,
  ): pulumi.Resource {
    const both = pulumi.all([files, this.args.sealing]);
    const input = both.apply(
      ([{ plain, secret }, sealing]): Files => ({
        ...prefixPaths("plain", plain),
        ...(sealing.recipients !== "" && { ...sealing, ...prefixPaths("secret", secret) }),
      }),
    );
    const content = both.apply(([{ plain, secret }, { recipients }]) => [
      recipients,
      ...Object.values(plain),
      ...Object.values(secret),
    ]);
    const revision = pulumi
      .all([content, pulumi.all(machines.map(instanceOf))])
      .apply((texts) => secretFingerprint([this.args.generation, ...texts.flat()].join("\n")));
    const part = kind === "storeKeys" ? "keys" : "settings";
    const skipped = `so its copy of the ${part} is outdated; when it is reachable again, run 'kubeadm-ha repair --rerun recovery --yes'`;
    const step = { machines, args: [part], input, skipped, deadline: 600, replaceOn: [pulumi.unsecret(revision)] };
    return runOnEach(kind, this.name, step, { parent: this, dependsOn });
  }
}
