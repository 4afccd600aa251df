// The last phase. It tests the updated cluster, and returns the component's outputs.

import * as pulumi from "@pulumi/pulumi";
import { NetworkCheck } from "../../network/verify";
import { exportedKubeconfig, warnIfUnreachable } from "../kubeconfig";
import type { Cluster } from "./check";
import { afterChanges } from "./order";
import { type Earlier, listSteps } from "./results";

export interface ClusterOutputs {
  endpoint: pulumi.Output<string>;
  caCertificate: pulumi.Output<string>;
  kubeconfig: pulumi.Output<string>;
  /**
   * Has no value, and resolves after the test connection to the API server. As a registered output, it keeps the
   * component provider's process running until a failed connection has been logged as a warning.
   */
  checked?: pulumi.Output<void>;
}

/** Checks pod traffic, cluster DNS and the connection to the API server. */
export function verifyCluster(
  cluster: Cluster,
  earlier: Earlier<"pki" | "controlPlane" | "flannel" | "joined" | "addons" | "changes">,
): ClusterOutputs {
  const { name, options, networkImages, controlPlanes, nodes, endpoint, cni, podCidr, dnsDomain, generation } = cluster;
  const { pki, controlPlane, flannel, joined, addons, changes } = earlier;
  const { kubeconfigEndpoint, networkPolicy } = options;
  const network = addons?.network ? [addons.network] : flannel;
  const addon = options.addons?.find((each) => each.cni);
  const image = addon && (addon.checkImage ?? networkImages.then(({ flannel }) => flannel));
  const exported = exportedKubeconfig(joined.kubeconfig, kubeconfigEndpoint);
  const repeatOn = [...network.map(({ revision }) => revision), kubeconfigEndpoint ?? "", generation];
  if (options.kubeProxy?.enabled === false) repeatOn.push("no kube-proxy");
  const { caCertificate } = pki;
  const args = { controlPlanes, nodes, cni, networkPolicy, image, podCidr, dnsDomain, caCertificate, repeatOn };
  const dependsOn = listSteps(changes).then((steps) =>
    afterChanges(cluster, changes.membership, [
      ...joined.nodes,
      ...steps.filter((step) => step !== changes.membership),
    ]),
  );
  const check = new NetworkCheck(`${name}-network-check`, args, { ...cluster.opts, dependsOn });
  return {
    endpoint,
    caCertificate: pki.trusted,
    // Resources that use the kubeconfig wait for every control-plane node. The value stays unknown until the cluster
    // exists, because otherwise a Kubernetes provider would try to connect during a preview.
    kubeconfig: pulumi.all([exported, controlPlane.init.init.id, ...joined.controlPlanes]).apply(([text]) => text),
    checked: warnIfUnreachable(exported, check.ran, cluster.component),
  };
}
