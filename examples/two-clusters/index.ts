// Creates two independent clusters in one stack, each with three control-plane nodes. Resource names start with the
// cluster's name, so both clusters can use the same machine names.
import * as pulumi from "@pulumi/pulumi";
import { ContainerdSource, InstallMode, KubeadmCluster, type StaticMachine, staticMachines } from "kubeadm-ha";

const config = new pulumi.Config();
const ssh = { user: config.get("user"), privateKey: config.requireSecret("sshPrivateKey") };

function cluster(name: string): KubeadmCluster {
  const lists = config.requireObject<{ controlPlanes: StaticMachine[]; loadBalancers: StaticMachine[] }>(name);
  return new KubeadmCluster(name, {
    kubernetesVersion: config.require("kubernetesVersion"),
    networkPolicy: true,
    controlPlanes: staticMachines(lists.controlPlanes, ssh),
    loadBalancers: staticMachines(lists.loadBalancers, ssh),
    install: { mode: InstallMode.Packages, containerd: ContainerdSource.Docker },
  });
}

const [blue, green] = [cluster("blue"), cluster("green")];

export const endpoints = { blue: blue.endpoint, green: green.endpoint };
export const kubeconfigs = { blue: blue.kubeconfig, green: green.kubeconfig }; // secrets
