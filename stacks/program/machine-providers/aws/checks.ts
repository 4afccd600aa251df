import { awsProblems, regionProblems } from "../../../../components/machines/aws/checks";
import type { AwsMachinesArgs } from "../../../../components/machines/aws/options";
import { omittedKeyProblems } from "../../../../components/machines/ssh-agent";
import { checks, type Problem } from "../../../../components/util/problems";
import type { AroundMachines } from "../source";
import { keyProblems, proxyProblems, sshKeys } from "../ssh";
import type { AwsConfig } from "./schema";

/** Converts the `machines` configuration into arguments of AwsMachines. The caller adds arguments from other keys. */
export function awsArgs(cluster: string, aws: AwsConfig): AwsMachinesArgs {
  const { source, ssh, workerPools, ...args } = aws;
  return { ...args, cluster, workers: workerPools.flatMap((pool) => pool.machines) };
}

/** Validates an AWS configuration. Problems name the stack configuration's keys, not the arguments of AwsMachines. */
export function awsChecks(aws: AwsConfig, given: AroundMachines): Problem[] {
  const args = { ...awsArgs("cluster", aws), proxy: aws.ssh && { ...aws.ssh.proxy, privateKey: "" } };
  const pools = aws.workerPools.flatMap((pool, i) => pool.machines.map((_, j) => `workerPools[${i}].machines[${j}]`));
  const configured = (path: string) =>
    path.replace(/workers\[(\d+)\]/, (_, i) => pools[Number(i)]).replace(/^machines\.proxy/, "machines.ssh.proxy");
  return [
    ...awsProblems(args, "machines.").map((problem) => ({ ...problem, path: configured(problem.path) })),
    ...(aws.ssh ? [...proxyProblems(aws.ssh.proxy), ...keyProblems(given)] : []),
    ...consistencyProblems(aws, given),
  ];
}

/** Checks that the AWS settings are consistent with the rest of the stack configuration. */
function consistencyProblems(aws: AwsConfig, { cluster, providers, ...keys }: AroundMachines): Problem[] {
  const { sshPrivateKey, sshProxyPrivateKey } = keys;
  const { problems, check: expect } = checks();
  problems.push(...regionProblems(aws.zones, providers["aws:region"], "machines."));
  expect(
    !aws.networkLoadBalancer || cluster.controlPlaneEndpoint === undefined,
    "cluster.controlPlaneEndpoint",
    "cannot be combined with machines.networkLoadBalancer, which provides the endpoint; remove one of them " +
      "(for a custom DNS name, set machines.networkLoadBalancer.dnsName)",
  );
  if (aws.ssh && sshPrivateKey === undefined && sshProxyPrivateKey === undefined) {
    const setKey =
      "set the key that machines.ssh.proxy accepts: pulumi config set --secret sshProxyPrivateKey < ~/.ssh/id_ed25519";
    problems.push(...omittedKeyProblems("sshProxyPrivateKey", setKey));
  }
  for (const [key, value] of Object.entries(sshKeys(keys)))
    expect(
      value === undefined || aws.ssh !== undefined,
      key,
      "is not used, because the SSH key for AWS machines is generated; remove it",
    );
  return problems;
}
