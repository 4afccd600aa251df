import type * as pulumi from "@pulumi/pulumi";

/** A Helm chart and its values. */
export interface Chart {
  /** The name of both the chart and its release. */
  name: string;
  /** The URL of the chart repository. */
  repository: string;
  /** The chart version. */
  version: string;
  values: pulumi.Inputs;
}

const onControlPlanes = { "node-role.kubernetes.io/control-plane": "" };
const controlPlaneTaint = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };

/** The `.0` release of the cloud controller manager for a Kubernetes version. The minor versions must match. */
export function controllerTag(kubernetesVersion: string): string {
  return `v${kubernetesVersion.replace(/\.\d+$/, ".0")}`;
}

/**
 * The AWS cloud controller manager. It sets the zone and addresses of each Node, removes the `uninitialized` taint, and
 * creates load balancers for Services. Routes are disabled because the CNI plugin routes pod traffic.
 * https://github.com/kubernetes/cloud-provider-aws/tree/master/charts/aws-cloud-controller-manager
 */
export function cloudController(clusterName: string, imageTag: pulumi.Input<string>): Chart {
  return {
    name: "aws-cloud-controller-manager",
    repository: "https://kubernetes.github.io/cloud-provider-aws",
    version: "0.0.10",
    values: {
      args: ["--v=2", "--cloud-provider=aws", `--cluster-name=${clusterName}`, "--configure-cloud-routes=false"],
      // The chart's default tag is for an older Kubernetes version.
      image: { tag: imageTag },
      // It must start before the pod network and cluster DNS are available.
      hostNetworking: true,
      dnsPolicy: "Default",
      nodeSelector: onControlPlanes,
      tolerations: [
        controlPlaneTaint,
        { key: "node.cloudprovider.kubernetes.io/uninitialized", value: "true", effect: "NoSchedule" },
        { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" },
      ],
    },
  };
}

/**
 * The EBS CSI driver, with a default StorageClass.
 * https://github.com/kubernetes-sigs/aws-ebs-csi-driver/tree/master/charts/aws-ebs-csi-driver
 */
export function diskDriver(): Chart {
  return {
    name: "aws-ebs-csi-driver",
    repository: "https://kubernetes-sigs.github.io/aws-ebs-csi-driver",
    version: "2.59.0",
    values: {
      // Only control-plane nodes have the IAM role that may create volumes.
      controller: { nodeSelector: onControlPlanes, tolerations: [controlPlaneTaint] },
      node: { tolerateAllTaints: true },
      storageClasses: [
        {
          name: "gp3",
          annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
          parameters: { type: "gp3", encrypted: "true" },
          // Create each volume in the zone of the pod that uses it.
          volumeBindingMode: "WaitForFirstConsumer",
          allowVolumeExpansion: true,
        },
      ],
    },
  };
}
