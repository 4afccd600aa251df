// Creates three control-plane nodes and two workers on Hetzner Cloud. See docs/vms.md.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import { KubeadmCluster, type MachineArgs, VirtualMachines } from "kubeadm-ha";
import { balancer, balancerNetwork, balancerService, balancerTarget, firewall, location, subnet } from "./network";

const config = new pulumi.Config();
const image = config.require("image");

/** `addresses` has the private address of each server, by name. */
function createServers(
  group: string,
  addresses: Record<string, string>,
  placementGroup?: hcloud.PlacementGroup,
): MachineArgs[] {
  const vms = new VirtualMachines(group, {
    names: Object.keys(addresses),
    // After you change the image, `kubeadm-ha replace` replaces the servers one at a time.
    revision: image,
    // The provider changes these inputs while the server runs.
    updateOn: ["labels", "firewallIds"],
    // The provider powers a server off to change its type, so each server is drained first.
    restartOn: ["serverType"],
    // Without this, the private interface can stay unconfigured.
    cloudInit: readFileSync(join(__dirname, "cloud-config.yaml"), "utf8"),

    create({ name, userData, opts }) {
      const server = new hcloud.Server(
        name,
        {
          name,
          image,
          location,
          serverType: "cx23",
          // A disk that has grown with a larger type would prevent the return to a smaller type.
          keepDisk: true,
          placementGroupId: placementGroup?.id.apply(Number),
          // Without an SSH key, Hetzner gives root an expired password, which blocks sudo.
          sshKeys: [config.require("sshKey")],
          userData,
          // Without aliasIps, the provider may detach and attach the network during an update.
          networks: [{ subnetId: subnet.id, ip: addresses[name], aliasIps: [] }],
          firewallIds: [firewall.id.apply(Number)],
          // The load balancer selects its targets by this label.
          labels: { group },
        },
        opts,
      );

      return { vm: server, address: server.ipv4Address, privateAddress: addresses[name] };
    },
  });
  return vms.machines;
}

// Without this group, the control-plane nodes may share a physical host. A group holds at most ten servers.
const separateHosts = new hcloud.PlacementGroup("prod-control", { type: "spread" });

const controlPlanes = createServers(
  "prod-control",
  {
    "cp-1": "10.0.1.11",
    "cp-2": "10.0.1.12",
    "cp-3": "10.0.1.13",
  },
  separateHosts,
);

const workers = createServers("prod-general", {
  "general-1": "10.0.2.11",
  "general-2": "10.0.2.12",
});

const cluster = new KubeadmCluster(
  "prod",
  {
    kubernetesVersion: "1.37.3",
    networkPolicy: true,
    controlPlanes,
    workerPools: [{ name: "general", machines: workers }],
    // The nodes use the load balancer's private address, and your kubeconfig uses its public address.
    controlPlaneEndpoint: pulumi.interpolate`${balancerNetwork.ip}:6443`,
    kubeconfigEndpoint: balancer.ipv4,
    // A stock image has no Kubernetes, and the default mode installs nothing.
    install: { mode: "packages", containerd: "docker" },
  },
  // kubeadm reaches the first API server through the load balancer.
  { dependsOn: [balancerService, balancerTarget] },
);

export const kubeconfig = cluster.kubeconfig;
