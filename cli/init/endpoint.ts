import { contains } from "../../components/util/addresses";
import { docs } from "../../components/util/manual";
import type { Inspected } from "../lib/login/inspect";
import type { Settings } from "../lib/new-stack/chosen-settings";
import { type Machines, parseNetworks } from "../lib/new-stack/settings";

const proxies = `Every node will reach the API through its own proxy, which fails over between the control-plane nodes.
Clients outside the cluster, such as kubectl, connect to one control-plane node and get no fast failover.
For them, set cluster.kubeconfigEndpoint to a DNS name with the addresses of all control-plane nodes.
If you have a load balancer, such as that of a cloud, replace cluster.loadBalancer with controlPlaneEndpoint.
The endpoint cannot be changed after the cluster is created; see ${docs}/networking.md.
`;

/** Returns the lines that describe node-local proxies, or that recommend them because the virtual IP cannot work. */
export function explainEndpoint({ controlPlanes, loadBalancers = [] }: Machines, { loadBalancer }: Settings): string {
  const { nodeLocal, virtualAddress } = loadBalancer ?? {};
  if (nodeLocal) return proxies;
  const holders = loadBalancers.length > 0 ? loadBalancers : controlPlanes;
  if (virtualAddress === undefined || holders.every((machine) => hasSubnetOf(machine, virtualAddress))) return "";
  return (
    `The machines that would share ${virtualAddress} are not all in its subnet. Use a proxy on every node instead:\n` +
    "in the stack configuration, replace the keys of cluster.loadBalancer with nodeLocal: true" +
    `${loadBalancers.length > 0 ? ", and remove machines.loadBalancers" : ""}.\n`
  );
}

function hasSubnetOf({ addresses }: Inspected, address: string): boolean {
  return parseNetworks(addresses).some((subnet) => contains(subnet, address));
}
