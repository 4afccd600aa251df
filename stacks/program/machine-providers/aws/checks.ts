import { awsProblems, regionProblems } from "../../../../components/machines/aws/checks";
import type { AwsMachinesArgs } from "../../../../components/machines/aws/options";
import { checks, type Problem } from "../../../../components/util/problems";
import type { AroundMachines } from "../source";
import { keyProblems, proxyProblems, sshKeys } from "../ssh";
import type { AwsConfig } from "./schema";

/** The plain arguments of AwsMachines, from the key `machines`. */
export function awsArgs(cluster: string, aws: AwsConfig): AwsMachinesArgs {
  const { source, ssh, workerPools, ...args } = aws;
  return { ...args, cluster, workers: workerPools.flatMap((pool) => pool.machines) };
}

/** What is wrong with machines on EC2, by the keys that they are configured with. */
export function awsChecks(aws: AwsConfig, given: AroundMachines): Problem[] {
  const args = { ...awsArgs("cluster", aws), proxy: aws.ssh && { ...aws.ssh.proxy, privateKey: "" } };
  const pools = aws.workerPools.flatMap((pool, i) => pool.machines.map((_, j) => `workerPools[${i}].machines[${j}]`));
  const configured = (path: string) =>
    path.replace(/workers\[(\d+)\]/, (_, i) => pools[Number(i)]).replace(/^machines\.proxy/, "machines.ssh.proxy");
  return [
    ...awsProblems(args, "machines.").map((problem) => ({ ...problem, path: configured(problem.path) })),
    ...(aws.ssh ? [...proxyProblems(aws.ssh.proxy), ...keyProblems(given)] : []),
    ...around(aws, given),
  ];
}

/** What fits the rest of the configuration, and what does not. */
function around(aws: AwsConfig, { cluster, providers, ...keys }: AroundMachines): Problem[] {
  const { sshPrivateKey, sshProxyPrivateKey } = keys;
  const { problems, check: expect } = checks();
  problems.push(...regionProblems(aws.zones, providers["aws:region"], "machines."));
  expect(
    !aws.networkLoadBalancer || cluster.controlPlaneEndpoint === undefined,
    "cluster.controlPlaneEndpoint",
    "machines.networkLoadBalancer is the endpoint; leave one of the two out (its dnsName gives it a name of your own)",
  );
  expect(
    !aws.ssh || sshPrivateKey !== undefined || sshProxyPrivateKey !== undefined,
    "sshProxyPrivateKey",
    "missing; set the key that machines.ssh.proxy accepts: pulumi config set --secret sshProxyPrivateKey < " +
      "~/.ssh/id_ed25519",
  );
  for (const [key, value] of Object.entries(sshKeys(keys)))
    expect(value === undefined || aws.ssh !== undefined, key, "machines on AWS get a key of their own; leave it out");
  return problems;
}
