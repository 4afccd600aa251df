import { parseArgs } from "node:util";
import { type Command, isJson } from "../lib/command";
import { collectFacts } from "../lib/health/machines";
import { clusterOptions, readCluster } from "../lib/stack/stack";
import { formatCertificates, listCertificates } from "./list";
import { renew } from "./renew";

const usage = `usage: kubeadm-ha certs [--output text|json] [--stack STACK] [--cluster NAME]
       kubeadm-ha certs renew [--kubeconfig FILE] [--stack STACK] [--cluster NAME]

Lists every certificate with its expiry time. 'certs renew' renews the certificates of the control-plane nodes, one node
at a time. It also recovers a cluster whose certificates have expired or are not yet valid, including those of kubelets
and of an external etcd. Both commands need only SSH access.

  --output FORMAT     text or json (default: text)
  --kubeconfig FILE   also write an administrator's kubeconfig with a new certificate (default: kubeconfig.yaml, but
                      only if the stack's kubeconfig has expired or expires soon)
  --stack STACK       the stack (default: the selected stack)
  --cluster NAME      the cluster, if the stack has several

Exit status: 0 on success, 1 if a machine is unreachable or a listed certificate is not valid, 2 on an error.
`;

export const certs: Command = {
  summary: "list or renew certificates, and recover from expired certificates",
  usage,
  async run(args) {
    const options = {
      ...clusterOptions,
      output: { type: "string", short: "o" },
      kubeconfig: { type: "string" },
    } as const;
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const { output = "text", kubeconfig } = values;
    const action = positionals.join(" ");
    if (action !== "" && action !== "renew")
      throw new Error(`unknown action "${action}"; expected: renew, or no action`);
    const json = isJson(output);
    if (action === "renew" ? output !== "text" : kubeconfig !== undefined)
      throw new Error("--output applies only to 'certs', and --kubeconfig only to 'certs renew'");
    const cluster = await readCluster(values);
    const facts = await collectFacts(cluster.machines.filter(({ role }) => role !== "load-balancer"));
    if (action === "renew") return renew(cluster, facts, kubeconfig);
    const list = listCertificates(cluster, facts, Date.now());
    process.stdout.write(json ? `${JSON.stringify(list, undefined, 2)}\n` : formatCertificates(list));
    const anyInvalid = list.certificates.some(({ days, notValidBefore }) => days < 0 || notValidBefore !== undefined);
    return list.unreachable.length > 0 || anyInvalid ? 1 : 0;
  },
};
