import { type Facts, isReachable, type Listed } from "./facts";
import type { Found } from "./finding";
import { explainsNode } from "./machine-checks";
import { policyFindings } from "./network-policy";
import { describeNodeDrift } from "./node-drift";
import { sharedNodeFindings } from "./removed-machines";

/** Compares the Node object of a machine with what the stack expects. */
export function nodeFindings({ api, machines, kubernetesVersion, stackless }: Facts, listed: Listed): Found[] {
  const { name, role } = listed;
  const { nodes } = api;
  if (nodes === undefined || (role !== "control-plane" && role !== "worker")) return [];
  const node = nodes.find((each) => each.name === name);
  const machine = machines[name];
  const explained = isReachable(machine) && explainsNode(machine);
  if (node === undefined) {
    const fix = stackless
      ? "reboot the machine to register the Node again and restore its pod network"
      : "run 'kubeadm-ha repair'; with a CNI other than flannel, also reboot the machine";
    return explained ? [] : [["node-missing", "the machine has no Node object", fix]];
  }

  const describe = `run 'kubectl describe node ${name}' for details`;
  const found = sharedNodeFindings(node);
  const drift = stackless ? undefined : describeNodeDrift(listed, node);
  if (drift) found.push(["drift", drift, "run 'kubeadm-ha repair'"]);
  const { hostname = name } = isReachable(machine) ? machine : {};
  if (!node.ready && hostname !== name)
    found.push([
      "hostname-changed",
      `the hostname has changed to ${hostname}, so the kubelet uses the wrong node name`,
      `run 'hostname ${name} && systemctl restart kubelet' on the machine${stackless ? "" : ", and then 'kubeadm-ha repair --rerun settings --yes'"}`,
    ]);
  if (!node.ready && !explained)
    found.push(["node-not-ready", `the Node is not Ready: ${node.conditions.join("; ")}`, describe]);
  // If the machine was inspected over SSH, a failed backup already has its own finding.
  const conditions = node.conditions.filter((type) => machine === undefined || type !== "EtcdBackupFailed").join(", ");
  if (node.ready && conditions !== "") {
    const kind = conditions === "DiskPressure" ? "node-disk-pressure" : "node-condition";
    found.push([kind, `the Node reports ${conditions}`, describe]);
  }
  if (node.ready && !explained) found.push(...policyFindings(api, name));
  if (!node.schedulable)
    found.push([
      "node-cordoned",
      "the Node is cordoned",
      `run 'kubectl uncordon ${name}', unless the node is under maintenance`,
    ]);
  if (kubernetesVersion !== undefined && node.version !== kubernetesVersion)
    found.push([
      "version-mismatch",
      `the kubelet has version ${node.version}, but the configured version is ${kubernetesVersion}`,
      `reinstall kubelet ${kubernetesVersion} on the machine, and find out what changed it, such as a package upgrade`,
    ]);
  return found;
}
