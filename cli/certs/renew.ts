import { signAgain } from "../../components/pki/sign";
import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { docs } from "../../components/util/manual";
import { ending, isPremature, type Renewer, renewerOf } from "../lib/health/certificates";
import { type Facts, isReachable, type MachineFacts } from "../lib/health/facts";
import { createClient } from "../lib/kubeconfig/client";
import { say } from "../lib/output";
import { runOrThrow } from "../lib/ssh/run-step";
import { withEach } from "../lib/ssh/ssh";
import { writeKubeconfig } from "./kubeconfig";
import { listCertificates } from "./list";

/** Returns the certificates of a machine that have expired or are not yet valid. */
type Invalid = (machine: ListedMachine, ...renewers: Renewer[]) => MachineFacts["certificates"];

/** Runs `kubeadm-ha certs renew`, and returns its exit status. Unreachable machines are skipped. */
export async function renew(cluster: ListedCluster, facts: Facts["machines"], kubeconfig?: string): Promise<number> {
  const now = Date.now();
  const { unreachable } = listCertificates(cluster, facts, now);
  const machines = cluster.machines.filter(
    ({ name }) => name in facts && !unreachable.some(({ machine }) => machine === name),
  );
  const invalid: Invalid = ({ name }, ...renewers) => {
    const found = facts[name];
    return (isReachable(found) ? found.certificates : []).filter(
      ({ file, begins, expires }) =>
        (expires <= now || isPremature(now, begins)) &&
        renewers.includes(renewerOf({ ...cluster, listed: cluster.machines }, file)),
    );
  };
  for (const { machine, reason } of unreachable)
    say(`skipping ${machine} (${reason}); run this command again when it is reachable`);
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  if (controlPlanes.length === 0)
    throw new Error("no control-plane node is reachable; check the network and 'kubeadm-ha status'");
  const sign = (user: string, group: string): Promise<string> => run(controlPlanes[0], ["sign", user, group]);

  await recoverEtcd(cluster, machines, invalid);
  // These nodes go first and together, because etcd may have no quorum without them.
  const broken = controlPlanes.filter((machine) => invalid(machine, "timer", "kubelet").length > 0);
  await withEach(broken, (machine) => run(machine, ["node"]));
  const workers = machines.filter((machine) => machine.role === "worker" && invalid(machine, "kubelet").length > 0);
  for (const worker of workers) {
    await run(worker, ["kubelet"], { "kubelet.pem": await sign(`system:node:${worker.name}`, "system:nodes") });
    say(`renewed the kubelet's certificate on ${worker.name}`);
  }
  await withEach([...broken, ...workers], (machine) => run(machine, ["await", machine.name]));
  for (const machine of controlPlanes.filter((each) => !broken.includes(each))) await run(machine, ["node"]);

  const { begins = 0, expires = Number.POSITIVE_INFINITY } = createClient(cluster.kubeconfig);
  const file = kubeconfig ?? ((isPremature(now, begins) || ending(now, { begins, expires })) && "kubeconfig.yaml");
  if (file) {
    writeKubeconfig(file, cluster.kubeconfig, await sign("kubeadm-ha-admin", "kubeadm:cluster-admins"));
    say(
      `wrote an administrator's kubeconfig to ${file}; ${docs}/certificates.md explains how to renew the stack's own copy`,
    );
  }
  return unreachable.length > 0 ? 1 : 0;
}

/** Signs the expired certificates of an external etcd with the CA key from the Pulumi state. */
async function recoverEtcd(
  { etcdAuthority }: ListedCluster,
  machines: ListedMachine[],
  invalid: Invalid,
): Promise<void> {
  for (const machine of machines.filter((each) => invalid(each, "pulumi").length > 0)) {
    if (etcdAuthority === undefined)
      return say("note: run 'pulumi up' to renew the expired certificates of the external etcd");
    const input: Record<string, string> = {};
    for (const { file, pem = "" } of invalid(machine, "pulumi"))
      input[file.replace("/etc/kubernetes/", "")] = await signAgain(etcdAuthority, pem);
    await run(machine, ["place"], input);
    say(`renewed the etcd certificates on ${machine.name}`);
  }
}

async function run(machine: ListedMachine, args: string[], input: Record<string, string> = {}): Promise<string> {
  const step = {
    kind: "renewCertificates",
    args,
    input: () => input,
    deadline: 1800,
    verbose: args[0] !== "sign",
  } as const;
  return (await runOrThrow([machine], step))[0];
}
