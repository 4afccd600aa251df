import { readFileSync } from "node:fs";
import { join } from "node:path";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type Chart, cloudController, controllerTag, diskDriver } from "./charts";

// The cluster must have `cluster.cloudProvider: external`, and a `providerId` for each machine.
const config = new pulumi.Config();
const cluster = new pulumi.StackReference(config.require("clusterStack"));
const kubeconfig = cluster.requireOutput("kubeconfig").apply(String);

const clusterName = config.require("clusterName");
const imageTag = config.get("controllerTag") ?? cluster.requireOutput("version").apply(controllerTag);
const controller = install(cloudController(clusterName, imageTag));
// The CSI controller cannot be scheduled until the cloud controller manager has initialized the Nodes.
install(diskDriver(), [controller]);

/** Installs a chart with the local `helm` binary. A new chart version or new values upgrade the release. */
function install(chart: Chart, dependsOn: pulumi.Resource[] = []): local.Command {
  const words = [chart.name, chart.repository, chart.version];
  return new local.Command(
    chart.name,
    {
      create: `bash -s -- install ${words.join(" ")}`,
      delete: `bash -s -- uninstall ${chart.name}`,
      stdin: readFileSync(join(__dirname, "helm.sh"), "utf8"),
      environment: { KUBECONFIG_TEXT: pulumi.secret(kubeconfig), VALUES: pulumi.jsonStringify(chart.values) },
    },
    { dependsOn, deleteBeforeReplace: true },
  );
}
