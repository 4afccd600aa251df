// Deploys an application to a cluster that a different stack created. It creates a namespace, a Deployment, a Service,
// and a PodDisruptionBudget that keeps one pod running while a node is drained. The kubeconfig comes from the cluster's
// stack and remains a secret.
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";

const config = new pulumi.Config();
const cluster = new pulumi.StackReference(config.require("clusterStack"));
const provider = new k8s.Provider("cluster", {
  kubeconfig: cluster.requireOutput("kubeconfig"),
  // Without a fixed identifier, a new CA or server in the kubeconfig replaces every resource of this provider.
  // Change the identifier only to move the application to a different cluster.
  clusterIdentifier: "prod",
});
const opts = { provider };

const labels = { app: "web" };
const namespace = new k8s.core.v1.Namespace("web", {}, opts).metadata.name;
new k8s.apps.v1.Deployment(
  "web",
  {
    metadata: { namespace },
    spec: {
      replicas: 2,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { containers: [{ name: "web", image: config.require("image"), ports: [{ containerPort: 80 }] }] },
      },
    },
  },
  opts,
);
new k8s.policy.v1.PodDisruptionBudget(
  "web",
  { metadata: { namespace }, spec: { minAvailable: 1, selector: { matchLabels: labels } } },
  opts,
);
const service = new k8s.core.v1.Service(
  "web",
  { metadata: { namespace }, spec: { selector: labels, ports: [{ port: 80 }] } },
  opts,
);

export const name = pulumi.interpolate`${service.metadata.name}.${namespace}`;
