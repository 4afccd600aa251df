// Prepares machines for kubeadm without creating a cluster. It installs the container runtime, kubelet, kubeadm and
// images, disables swap, and configures the kernel. You then run `kubeadm init` and `kubeadm join` yourself.
import * as pulumi from "@pulumi/pulumi";
import { ContainerdSource, InstallMode, KubeadmHosts, type StaticMachine, staticMachines } from "kubeadm-ha";

const config = new pulumi.Config();
const ssh = { user: config.get("user"), privateKey: config.requireSecret("sshPrivateKey") };
const machines = (list: string) => staticMachines(config.getObject<StaticMachine[]>(list) ?? [], ssh);

const hosts = new KubeadmHosts("nodes", {
  kubernetesVersion: config.require("kubernetesVersion"),
  controlPlanes: machines("controlPlanes"),
  workers: machines("workers"),
  install: { mode: InstallMode.Packages, containerd: ContainerdSource.Docker },
});

export const ready = hosts.ready;
