// Cuts the power of a node with a CoreDNS pod in the benchmark's cluster for 80 s. Prints what an outside client and a
// pod on a different node saw, as the drill measures it.
//
//   failover.ts ENGINE

import { setTimeout as pause } from "node:timers/promises";
import { parseProbes } from "../../cli/drill/observe";
import { gaps, probeFigures } from "../../cli/drill/report";
import { trafficDuring } from "../../cli/drill/traffic";
import { createClient } from "../../cli/lib/kubeconfig/client";
import { output } from "../support/process";
import { stepText } from "../support/shell/step";

const seconds = 80;
const kubeconfig = "/etc/kubernetes/admin.conf";

const on = (node: string, command: string, input = "") =>
  output([process.argv[2], "exec", "-i", `bench-${node}`, "bash", "-c", command], { input, deadline: 120 });
const script = (node: string, name: string, args: string) =>
  on(node, `bash -s -- ${args}`, stepText(`cli/drill/${name}.sh`, {}));

async function main(): Promise<void> {
  const list = "-n kube-system get pods -l k8s-app=kube-dns -o 'jsonpath={.items[*].spec.nodeName}'";
  const servers = (await on("cp-1", `kubectl --kubeconfig ${kubeconfig} ${list}`)).match(/cp-\d/g).sort();
  const [victim] = servers;
  const observer = victim === "cp-3" ? "cp-1" : "cp-3";
  await script(observer, "observe", "start 300");
  const { requests, lost, outcome } = await trafficDuring(
    createClient(await on("cp-1", `cat ${kubeconfig}`)),
    async () => {
      await script(victim, "fault", `killed ${seconds + 10} 22`);
      await pause(seconds * 1_000);
      return parseProbes(await script(observer, "observe", "stop"), Date.now());
    },
  );
  await on(victim, "systemctl stop kubeadm-ha-drill || true");
  const gap = Math.max(...gaps(requests).map(([from, to]) => to - from)) / 1_000;
  const api = {
    sent: requests.length,
    failed: requests.filter(({ failure }) => failure).length,
    gap,
    lost: lost.length,
  };
  console.log(
    JSON.stringify({ servers, victim, api, dns: probeFigures(outcome.dns), service: probeFigures(outcome.service) }),
  );
}

void main();
