// Creates three control-plane nodes with a virtual IP, and two workers, on Proxmox VE. See docs/vms.md.
import { FileLegacy, VmLegacy } from "@muhlba91/pulumi-proxmoxve";
import * as pulumi from "@pulumi/pulumi";
import { type CreatedVm, KubeadmCluster, type MachineArgs, type NewVm, VirtualMachines } from "kubeadm-ha";

const controlPlanes = { "cp-1": "192.0.2.11", "cp-2": "192.0.2.12", "cp-3": "192.0.2.13" };
const workers = { "general-1": "192.0.2.21", "general-2": "192.0.2.22" };

const config = new pulumi.Config();
const [hosts, image] = [config.requireObject<string[]>("hosts"), config.require("image")];
const disks = [{ interface: "scsi0", datastoreId: "local-lvm", importFrom: image, size: 40 }];
const devices = { disks, networkDevices: [{ bridge: "vmbr0" }], serialDevices: [{}] };
const hardware = { ...devices, cpu: { cores: 2, type: "x86-64-v2-AES" }, memory: { dedicated: 4096 } };

function createVms(group: string, addresses: Record<string, string>): MachineArgs[] {
  const create = ({ name, userData, opts }: NewVm): CreatedVm => {
    const address = addresses[name];
    // The number in the name selects the host, so that a VM keeps its host if you edit the lists.
    const nodeName = hosts[(Number(name.split("-").pop()) - 1) % hosts.length];
    const sourceRaw = { fileName: `${group}-${name}.yaml`, data: userData };
    const snippet = new FileLegacy(name, { nodeName, datastoreId: "local", contentType: "snippets", sourceRaw }, opts);
    const ipConfigs = [{ ipv4: { address: `${address}/24`, gateway: "192.0.2.1" } }];
    const initialization = { userDataFileId: snippet.id, ipConfigs };
    return {
      vm: new VmLegacy(name, { ...hardware, name, nodeName, initialization, stopOnDestroy: true }, opts),
      address,
    };
  };
  const names = Object.keys(addresses);
  return new VirtualMachines(group, { names, create, revision: image, restartOn: ["cpu", "memory"] }).machines;
}

export const { kubeconfig } = new KubeadmCluster("prod", {
  kubernetesVersion: "1.37.2",
  controlPlanes: createVms("prod-control", controlPlanes),
  workerPools: [{ name: "general", machines: createVms("prod-general", workers) }],
  loadBalancer: { virtualAddress: "192.0.2.10" },
  install: { mode: "packages", containerd: "docker" },
});
