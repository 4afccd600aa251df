import ipaddr from "ipaddr.js";
import type { Cloud, Rule } from "./model";

/** An address that has security groups. */
interface Interface {
  address: string;
  groups: string[];
  isPublic?: boolean;
}

/**
 * Renders the security groups and the Elastic IPs for nftables. As on AWS, a new connection needs an egress rule at its
 * source and an ingress rule at its destination, and replies need no rule.
 */
export function renderFirewall(cloud: Cloud): string {
  const interfaces = listInterfaces(cloud);
  const renderChain = (egress: boolean): string[] =>
    interfaces.flatMap((own) => {
      const [here, there] = egress ? ["saddr", "daddr"] : ["daddr", "saddr"];
      const allowed = cloud.rules
        .filter((rule) => rule.egress === egress && own.groups.includes(rule.group))
        .flatMap((rule) =>
          findPeers(rule, own, cloud).map((peer) => `ip ${there} ${peer} ${renderPorts(rule)} return`),
        );
      return [...allowed, "drop"].map((action) => `ip ${here} ${own.address} ${action}`);
    });
  const elastic = cloud.instances.flatMap(({ elasticAddress, address }) =>
    elasticAddress ? `ip daddr ${elasticAddress} dnat to ${address}` : [],
  );
  // Security groups never filter the VPC's DNS resolver.
  const filter = [
    "ct state established,related accept",
    "ip daddr 192.0.2.1 udp dport 53 accept",
    "jump outbound",
    "jump inbound",
  ];
  const chains = [
    ["outbound", ...renderChain(true)],
    ["inbound", ...renderChain(false)],
    ["elastic", "type nat hook output priority -100;", ...elastic],
    ...["input", "forward", "output"].map((hook) => [hook, `type filter hook ${hook} priority 0;`, ...filter]),
  ].map(([name, ...lines]) => `chain ${name} {\n${lines.join("\n")}\n}\n`);
  return `table ip aws\ndelete table ip aws\ntable ip aws {\n${chains.join("")}}\n`;
}

function listInterfaces({ instances, balancers }: Cloud): Interface[] {
  const nodes = balancers.flatMap(({ groups, nodes }) =>
    nodes.flatMap(({ address, front }) => [
      { address, groups },
      ...(front === address ? [] : [{ address: front, groups, isPublic: true }]),
    ]),
  );
  return [...instances, ...nodes];
}

/** A public address sees an instance only by its Elastic IP or NAT gateway, so a rule for its group does not match. */
function findPeers({ peer }: Rule, own: Interface, cloud: Cloud): string[] {
  if (!ipaddr.IPv4.isValidCIDR(peer))
    return listInterfaces(cloud)
      .filter(({ groups, isPublic }) => groups.includes(peer) && !isPublic && !own.isPublic)
      .map(({ address }) => address);
  const translated = cloud.instances.filter(({ elasticAddress, natAddress }) => {
    const seen = elasticAddress ?? natAddress;
    return own.isPublic && seen && ipaddr.parse(seen).match(ipaddr.parseCIDR(peer));
  });
  return [peer, ...translated.map(({ address }) => address)];
}

function renderPorts({ protocol, ports }: Rule): string {
  if (protocol === "-1") return "";
  if (protocol !== "tcp" && protocol !== "udp") return `ip protocol ${protocol}`;
  // Older versions of nft reject a range of one port.
  return `${protocol} dport ${[...new Set(ports.split("-"))].join("-")}`;
}
