import * as pulumi from "@pulumi/pulumi";
import type { KubeadmClusterArgs } from "../../components";
import { declarePhases } from "../../components/cluster/cluster";
import type { ClusterOutputs } from "../../components/cluster/phases/verify";
import { clusterType, recordedInputs, resourceOptions } from "../../components/cluster/registration";
import { validateCluster } from "../../components/cluster/validation/cluster-spec";
import { configPaths } from "./machine-providers/lists";
import { readFormerRecord } from "./members";
import type { Config } from "./schema";
import { hasSecret, type SecretText } from "./secrets";

/**
 * The `KubeadmCluster` of the stack program, with the same type, inputs and phases. In addition, its messages name the
 * keys of the stack configuration, it recognizes the configuration's secrets, and it reads the previous machines from
 * the stack outputs, where version 0.2 stored them.
 */
export class StackCluster extends pulumi.ComponentResource {
  readonly outputs: ClusterOutputs;

  constructor(name: string, args: KubeadmClusterArgs, config: Config & { secrets: SecretText[] }) {
    const spec = validateCluster(name, args);
    super(clusterType, name, recordedInputs(spec), resourceOptions(name));
    const stack = {
      paths: configPaths,
      isSecret: hasSecret(config.secrets),
      aws: config.machines.source === "aws" ? config.machines : undefined,
      formerRecord: () => readFormerRecord(config, spec.generation),
    };
    this.outputs = declarePhases(this, spec, undefined, stack);
    this.registerOutputs(this.outputs);
  }
}
