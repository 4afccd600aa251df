import { readFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "@pulumi/pulumi/provider";
import { isOneDeployment } from "../components/machines/names";
import { filterProviderInputs } from "../components/util/sdk-internals";
import { withoutNulls } from "./arguments";
import { ComponentPackage } from "./package";

/**
 * What Pulumi starts for a program in another language: `pulumi-resource-kubeadm-ha`, or this folder by way of
 * PulumiPlugin.yaml; for each run anew.
 */
isOneDeployment();
filterProviderInputs(withoutNulls);
void main(new ComponentPackage(readFileSync(join(__dirname, "schema.json"), "utf8")), process.argv.slice(2));

// An engine that is killed tells nobody, and this would stay for ever.
const starter = process.ppid;
setInterval(() => {
  if (process.ppid !== starter) process.exit(1);
}, 1000).unref();
