// Creates a cluster and its machines on AWS: three control-plane nodes and two workers across three zones, a new VPC, a
// Network Load Balancer for the API, and a bastion through which Pulumi reaches the machines.
import * as pulumi from "@pulumi/pulumi";
import { ContainerdSource, InstallMode, KubeadmCluster } from "kubeadm-ha";
import { AwsMachines } from "kubeadm-ha/aws";

const config = new pulumi.Config();
const name = pulumi.getStack();
const controlPlanes = ["cp-1", "cp-2", "cp-3"];
const workers = ["general-1", "general-2"];
const toMachines = (names: string[]) => names.map((each) => ({ name: each }));

const aws = new AwsMachines(`${name}-aws`, {
  cluster: name,
  zones: config.requireObject<string[]>("zones"),
  controlPlanes: toMachines(controlPlanes),
  workers: toMachines(workers),
  networkLoadBalancer: {},
  bastion: { allowedCidrs: config.requireObject<string[]>("allowedCidrs") },
});
const machinesNamed = (names: string[]) => aws.machines.filter((machine) => names.includes(machine.name));

const cluster = new KubeadmCluster(name, {
  kubernetesVersion: config.require("kubernetesVersion"),
  networkPolicy: true,
  controlPlanes: machinesNamed(controlPlanes),
  workerPools: [{ name: "general", machines: machinesNamed(workers) }],
  controlPlaneEndpoint: aws.endpoint,
  install: { mode: InstallMode.Packages, containerd: ContainerdSource.Docker },
});

export const endpoint = cluster.endpoint;
export const kubeconfig = cluster.kubeconfig; // a secret
export const bastion = aws.bastion;
