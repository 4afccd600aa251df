import type { Any, Lab } from "../../support/cluster/lab";
import { labEnvironment } from "../../support/place";
import { makeEtcd } from "../adopt/by-hand";
import { provideMachines } from "../static-up/machines";

/**
 * Creates an etcd cluster that the stack does not manage, and then a Kubernetes cluster that uses it. Returns a
 * function that creates one more machine.
 */
export async function createOnExistingEtcd(lab: Lab): Promise<(machine: Any) => Promise<Any>> {
  await lab.begin();
  const etcd = [1, 2, 3].map((n) => lab.another(`etcd-${n}`, 40 + n));
  const provided = await provideMachines(lab, []);
  await Promise.all(etcd.map(provided));
  lab.etcdMachines.push(...etcd.map(({ name }) => name));
  const etcdEndpoints = await makeEtcd(lab, etcd, await labEnvironment(lab.stack));
  // Disable backups, because the stack does not manage this etcd cluster.
  lab.configure({ cluster: { etcdEndpoints, backup: undefined, certificates: { mode: "kubeadm" } } });
  await lab.up();
  return provided;
}
