import { hostKeyProblems, loginFieldProblems } from "../../../../components/machine-spec/checks";
import { machinesWithPaths } from "../../../../components/machine-spec/machine-lists";
import { omittedKeyProblems } from "../../../../components/machine-spec/ssh-agent";
import type { Problem } from "../../../../components/util/problems";
import { configPaths } from "../lists";
import type { AroundMachines } from "../source";
import { keyProblems, proxyProblems } from "../ssh";
import type { StaticConfig } from "./schema";

/** Validates the SSH settings and keys of static machines. */
export function staticChecks(machines: StaticConfig, keys: AroundMachines): Problem[] {
  const { sshPrivateKey, sshProxyPrivateKey } = keys;
  const { proxy } = machines.ssh;
  const problems = [
    ...machinesWithPaths(machines, configPaths.machines).flatMap(({ path, hostKey, port, user }) => [
      ...hostKeyProblems(`${path}.hostKey`, hostKey),
      ...loginFieldProblems({ port, user }, `${path}.`),
    ]),
    ...loginFieldProblems(machines.ssh, "machines.ssh."),
    ...(proxy ? proxyProblems(proxy) : []),
    ...keyProblems(keys),
  ];
  if (sshPrivateKey === undefined) {
    const setKey =
      "set the key that the machines accept: pulumi config set --secret sshPrivateKey < ~/.ssh/cluster-key";
    problems.push(...omittedKeyProblems("sshPrivateKey", setKey));
  }
  if (sshProxyPrivateKey !== undefined && !proxy)
    problems.push({
      path: "sshProxyPrivateKey",
      message: "is set, but machines.ssh.proxy is not; configure the bastion, or remove this key",
    });
  return problems;
}
