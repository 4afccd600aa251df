import type { Lab } from "../../support/cluster/lab";

/** Runs `cause`, and returns the cluster's processes that started meanwhile, such as "cp-1 etcd". */
export async function startedDuring(lab: Lab, cause: () => Promise<unknown>): Promise<string[]> {
  const list = "ps -o comm=,pid= -C etcd,kube-apiserver,kube-controller,kube-scheduler,kubelet,containerd || true";
  const on = async (machine: string) =>
    ((await lab.on(machine, list)).match(/.+/g) ?? []).map((line) => `${machine} ${line}`);
  const running = async () => (await Promise.all(lab.machines.map(on))).flat();
  const before = await running();
  await cause();
  return (await running())
    .filter((process) => !before.includes(process))
    .map((process) => process.replace(/ +\d+$/, ""))
    .sort();
}
