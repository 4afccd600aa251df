import { InstallMode } from "../../host/options";
import { defaultDataDir } from "../../kubeadm/etcd-flags";
import { clusterRanges, familiesOf, parseRanges } from "../../kubeadm/ranges";
import { TlsVersion } from "../../kubeadm/security-options";
import { overlap, parseCidr } from "../../util/addresses";
import { checks, type Problem } from "../../util/problems";
import { type ClusterPlan, isColocated, type Paths } from "./plan";

/** Reports options that do not work on machines created by AwsMachines. */
export function awsFitProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const { controlPlanes, loadBalancers, workerPools, options } = plan;
  const onAws = (machines: ClusterPlan["etcd"]) => machines.flatMap(({ aws }) => aws ?? []);
  const nodes = onAws([...controlPlanes, ...workerPools.flatMap((pool) => pool.machines)]);
  const { problems, check } = checks(paths.options);
  const vpcs = [...new Set(nodes.flatMap(({ vpcCidr }) => vpcCidr ?? []))];
  for (const [name, range] of Object.entries(clusterRanges(options))) {
    check(
      nodes.length === 0 || !familiesOf(range).includes("IPv6"),
      name,
      `"${range}" includes IPv6, but the machines on AWS have only IPv4 addresses; use one IPv4 CIDR, or machines ` +
        "that you create yourself",
    );
    for (const text of vpcs) {
      const vpc = parseCidr(text);
      check(
        !parseRanges(range).some(({ cidr }) => vpc && overlap(vpc, cidr)),
        name,
        `"${range}" overlaps the VPC's network.cidr "${text}"; change one of them`,
      );
    }
  }
  check(
    options.loadBalancer?.virtualAddress === undefined ||
      onAws(isColocated(plan) ? controlPlanes : loadBalancers).length === 0,
    "loadBalancer.virtualAddress",
    "a virtual IP cannot move between machines in a VPC; remove this setting, or use networkLoadBalancer",
  );
  const architectures = [...new Set([...nodes, ...onAws(plan.etcd)].map(({ architecture }) => architecture))];
  check(
    options.install?.mode !== InstallMode.Bundle || architectures.length < 2,
    "install.mode",
    `a bundle is for one architecture, but the instance types are ${architectures.join(" and ")}; set mode: ` +
      "packages, or choose instance types with one architecture",
  );
  const dataDir = options.etcd?.dataDir ?? defaultDataDir;
  check(
    /^\/var\/lib\/etcd(\/|$)/.test(dataDir) || onAws(plan.etcd.length > 0 ? plan.etcd : controlPlanes).length === 0,
    "etcd.dataDir",
    `"${dataDir}" is not on the etcd volume of the machines on AWS; allowed: /var/lib/etcd, or a subdirectory of it`,
  );
  check(
    options.security?.tlsMinVersion !== TlsVersion.Tls13 ||
      !onAws(controlPlanes).some(({ networkLoadBalancer }) => networkLoadBalancer),
    "security.tlsMinVersion",
    "the health checks of a Network Load Balancer do not support TLS1.3, so every API server would be marked " +
      "unhealthy; remove this setting, or use loadBalancers",
  );
  const second = onAws(loadBalancers).length > 1;
  const message = `${loadBalancers.length} load balancer machines on AWS; allowed: 1, because a virtual IP cannot \
move between machines in a VPC; for high availability, use networkLoadBalancer`;
  return [...problems, ...(second ? [{ path: `${paths.machines}loadBalancers`, message }] : [])];
}
