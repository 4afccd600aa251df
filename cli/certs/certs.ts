import type { FlagValues } from "../lib/command";
import { isJson } from "../lib/flags";
import type { Facts } from "../lib/health/facts";
import { collectFacts } from "../lib/health/machines";
import { printJson } from "../lib/output";
import { readCluster, type StoredCluster } from "../lib/stack/stack";
import type { certs, certsRenew } from "./command";
import { formatCertificates, listCertificates } from "./list";
import { renew } from "./renew";

export async function showCertificates(flags: FlagValues<typeof certs.flags>): Promise<number> {
  const json = isJson(flags);
  const cluster = await readCluster(flags);
  const list = listCertificates(cluster, await inspect(cluster), Date.now());
  if (json) printJson(list);
  else process.stdout.write(formatCertificates(list));
  const anyInvalid = list.certificates.some(({ days, notValidBefore }) => days < 0 || notValidBefore !== undefined);
  return list.unreachable.length > 0 || anyInvalid ? 1 : 0;
}

export async function renewCertificates(flags: FlagValues<typeof certsRenew.flags>): Promise<number> {
  const cluster = await readCluster(flags);
  return renew(cluster, await inspect(cluster), flags.kubeconfig);
}

function inspect({ machines }: StoredCluster): Promise<Facts["machines"]> {
  return collectFacts(machines.filter(({ role }) => role !== "load-balancer"));
}
