import { readFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "@pulumi/pulumi/provider";
import { declareSingleDeployment } from "../components/machine-spec/names";
import { filterProviderInputs } from "../components/util/sdk-internals";
import { withoutNulls } from "./arguments";
import { ComponentPackage } from "./package";

/**
 * The entry point of the component package for programs in other languages. Pulumi starts a new process for each run,
 * either as `pulumi-resource-kubeadm-ha` or from this folder through PulumiPlugin.yaml.
 */
declareSingleDeployment();
filterProviderInputs(withoutNulls);
void main(new ComponentPackage(readFileSync(join(__dirname, "schema.json"), "utf8")), process.argv.slice(2));

// If Pulumi is killed, it does not stop its plugins. Exit when the parent process is gone.
const parentPid = process.ppid;
setInterval(() => {
  if (process.ppid !== parentPid) process.exit(1);
}, 1000).unref();
