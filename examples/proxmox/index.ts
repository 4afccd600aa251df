// Creates three control-plane nodes with a virtual IP, and two workers, on Proxmox VE. See docs/vms.md.
import * as proxmox from "@muhlba91/pulumi-proxmoxve";
import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster, type MachineArgs, VirtualMachines } from "kubeadm-ha";

const config = new pulumi.Config();
const hosts = config.requireObject<string[]>("hosts");
const image = config.require("image");

/** `addresses` has the address of each VM, by name. */
function createVms(group: string, addresses: Record<string, string>): MachineArgs[] {
  const vms = new VirtualMachines(group, {
    names: Object.keys(addresses),
    // After you change the image, `kubeadm-ha replace` replaces the VMs one at a time.
    revision: image,
    // The provider reboots a VM to apply these inputs, so each VM is drained first.
    restartOn: ["cpu", "memory"],

    create({ name, userData, opts }) {
      // The number in the name selects the host, so that a VM keeps its host if you edit the lists.
      const number = Number(name.split("-").pop());
      const host = hosts[(number - 1) % hosts.length];

      // The provider uploads snippets over SSH, because Proxmox has no API for them.
      const snippet = new proxmox.FileLegacy(
        name,
        {
          nodeName: host,
          datastoreId: "local",
          contentType: "snippets",
          // An existing file with this name is overwritten, so each cluster needs its own group names.
          sourceRaw: { fileName: `${group}-${name}.yaml`, data: userData },
        },
        opts,
      );

      const vm = new proxmox.VmLegacy(
        name,
        {
          name,
          nodeName: host,
          operatingSystem: { type: "l26" },
          // The default type, qemu64, lacks instructions that many container images need.
          cpu: { cores: 2, type: "x86-64-v2-AES" },
          memory: { dedicated: 4096 },
          disks: [{ interface: "scsi0", datastoreId: "local-lvm", importFrom: image, size: 40 }],
          // By default, Pulumi attaches the host's optical drive. If the host has none, the VM does not start.
          cdrom: { fileId: "none" },
          // Without a serial port, Debian's cloud image panics when it grows its disk.
          serialDevices: [{ device: "socket" }],
          networkDevices: [{ bridge: "vmbr0" }],
          initialization: {
            datastoreId: "local-lvm",
            userDataFileId: snippet.id,
            ipConfigs: [{ ipv4: { address: `${addresses[name]}/24`, gateway: "192.0.2.1" } }],
          },
          // The image has no guest agent, and a shutdown without it can hang. The node is drained before this.
          stopOnDestroy: true,
        },
        opts,
      );

      return { vm, address: addresses[name] };
    },
  });
  return vms.machines;
}

const controlPlanes = createVms("prod-control", {
  "cp-1": "192.0.2.11",
  "cp-2": "192.0.2.12",
  "cp-3": "192.0.2.13",
});

const workers = createVms("prod-general", {
  "general-1": "192.0.2.21",
  "general-2": "192.0.2.22",
});

const cluster = new KubeadmCluster("prod", {
  kubernetesVersion: "1.37.3",
  networkPolicy: true,
  controlPlanes,
  workerPools: [{ name: "general", machines: workers }],
  // An unused address in the VMs' subnet, outside the range of your DHCP server.
  loadBalancer: { virtualAddress: "192.0.2.10" },
  // A stock image has no Kubernetes, and the default mode installs nothing.
  install: { mode: "packages", containerd: "docker" },
});

export const kubeconfig = cluster.kubeconfig;
