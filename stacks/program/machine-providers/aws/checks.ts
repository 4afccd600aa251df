import { omittedKeyProblems } from "../../../../components/machine-spec/ssh-agent";
import { awsProblems, regionProblems } from "../../../../components/machines/aws/checks";
import type { AwsMachinesArgs } from "../../../../components/machines/aws/options";
import { checks, type Problem } from "../../../../components/util/problems";
import type { AroundMachines } from "../source";
import { keyProblems, proxyProblems, sshKeys } from "../ssh";
import type { AwsConfig } from "./schema";

/** Converts the `machines` configuration into arguments of AwsMachines. The caller adds arguments from other keys. */
export function awsArgs(cluster: string, aws: AwsConfig): AwsMachinesArgs {
  const { source, ssh, workerPools, ...args } = aws;
  const workers = workerPools.flatMap(({ name, labels, taints, kubelet, extraPackages, machines, ...shared }) =>
    machines.map((machine) => ({ ...shared, ...machine })),
  );
  return { ...args, cluster, workers };
}

/** Validates an AWS configuration. Problems name the stack configuration's keys, not the arguments of AwsMachines. */
export function awsChecks(aws: AwsConfig, given: AroundMachines): Problem[] {
  const args = { ...awsArgs("cluster", aws), proxy: aws.ssh && { ...aws.ssh.proxy, privateKey: "" } };
  const problems = awsProblems(args, "machines.").map((problem) => ({ ...problem, path: findKey(aws, problem.path) }));
  return [
    // Every machine of a pool repeats the problems of the pool's settings.
    ...new Map(problems.map((problem) => [`${problem.path} ${problem.message}`, problem])).values(),
    ...(aws.ssh ? [...proxyProblems(aws.ssh.proxy), ...keyProblems(given)] : []),
    ...consistencyProblems(aws, given),
  ];
}

/** Converts the path of an argument of AwsMachines into the key that has its value. */
function findKey({ workerPools }: AwsConfig, path: string): string {
  const [, index, field] = /^machines\.workers\[(\d+)\]\.(.*)/.exec(path) ?? [];
  if (index === undefined) return path.replace(/^machines\.proxy/, "machines.ssh.proxy");
  const places = workerPools.flatMap((pool, i) =>
    pool.machines.map((machine, j) => (field in pool && !(field in machine) ? `[${i}]` : `[${i}].machines[${j}]`)),
  );
  return `machines.workerPools${places[Number(index)]}.${field}`;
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
      "set the key that machines.ssh.proxy accepts: pulumi config set --secret sshProxyPrivateKey < ~/.ssh/cluster-key";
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
