// Creates three control-plane nodes and two workers on Hetzner Cloud. See docs/vms.md.
import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import { type CreatedVm, KubeadmCluster, type MachineArgs, type NewVm, VirtualMachines } from "kubeadm-ha";
import { balancer, dependsOn, endpoint, firewallIds, location, subnet } from "./network";

const controlPlanes = { "cp-1": "10.0.1.11", "cp-2": "10.0.1.12", "cp-3": "10.0.1.13" };
const workers = { "general-1": "10.0.2.11", "general-2": "10.0.2.12" };

const config = new pulumi.Config();
const image = config.require("image");
// Without an SSH key, Hetzner gives root an expired password, which blocks sudo.
const shared = {
  image,
  location,
  firewallIds,
  serverType: "cx23",
  keepDisk: true,
  sshKeys: [config.require("sshKey")],
};
const changes = { revision: image, updateOn: ["labels", "firewallIds"], restartOn: ["serverType"] };

function createServers(group: string, addresses: Record<string, string>): MachineArgs[] {
  const create = ({ name, userData, opts }: NewVm): CreatedVm => {
    const networks = [{ networkId: subnet.networkId, ip: addresses[name] }];
    const vm = new hcloud.Server(name, { ...shared, name, userData, networks, labels: { group } }, opts);
    return { vm, address: vm.ipv4Address, privateAddress: networks[0].ip };
  };
  return new VirtualMachines(group, { names: Object.keys(addresses), create, ...changes }).machines;
}

const args = {
  kubernetesVersion: "1.37.2",
  controlPlanes: createServers("prod-control", controlPlanes),
  workerPools: [{ name: "general", machines: createServers("prod-general", workers) }],
  controlPlaneEndpoint: endpoint,
  kubeconfigEndpoint: balancer.ipv4,
  install: { mode: "packages", containerd: "docker" } as const,
};
export const { kubeconfig } = new KubeadmCluster("prod", args, { dependsOn });
