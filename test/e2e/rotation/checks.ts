import { createPrivateKey, createPublicKey, X509Certificate } from "node:crypto";
import { expect } from "vitest";
import { certificatesIn } from "../../../components/util/certificates";
import type { Lab } from "../../support/cluster/lab";
import { podViewDuring } from "../../support/cluster/pod-view";
import { trafficDuring } from "../../support/cluster/traffic";
import { textOf } from "../../support/docs";

export const phases = [["initial", "next"], ["next", "initial"], ["next"]];
const pki = "/etc/kubernetes/pki";

export function setKeySets(lab: Lab, keySets: string[]) {
  return lab.configure({ cluster: { certificates: { keySets } } });
}

/** Logs the figures that docs/performance.md compares. */
export async function timed(update: () => Promise<unknown>) {
  const started = Date.now();
  await update();
  console.log(`the update took ${Math.round((Date.now() - started) / 1000)} s`);
}

async function apiStaysAvailable(lab: Lab, update: () => Promise<unknown>) {
  expect(await trafficDuring(lab, () => timed(update), { again: true })).toMatchObject({ failed: [], lost: [] });
}

/** Runs an update under API traffic, and with DNS queries from a pod on `node`. */
export async function staysAvailable(lab: Lab, node: string, update: () => Promise<unknown>) {
  const { dns } = await podViewDuring(lab, node, () => apiStaysAvailable(lab, update));
  expect(dns.failed).toBe(0);
}

/** Maps the public half of the administrator's key, and of each private key that a machine uses, to its location. */
async function keysInUse(lab: Lab, etcd: boolean): Promise<Map<string, string>> {
  const print = `shopt -s nullglob
    for file in ${pki}/{,etcd/}*.key /var/lib/kubelet/pki/{*-current.pem,*.key}; do echo $file $(base64 -w 0 $file); done
    for file in /etc/kubernetes/*.conf; do sed -n "s|.*client-key-data:|$file|p" $file; done`;
  const publicKey = (pem: string) =>
    `${createPublicKey(createPrivateKey(pem)).export({ type: "spki", format: "pem" })}`;
  const keys = new Map([[publicKey(`${lab.client.key}`), "the administrator's kubeconfig"]]);
  for (const machine of [...lab.controlPlanes, ...lab.workers, ...(etcd ? lab.etcdMachines : [])])
    for (const [, file, data] of (await lab.on(machine, print)).matchAll(/^(\S+) (\S+)$/gm))
      if (etcd || !file.includes("etcd")) keys.set(publicKey(atob(data)), `${file} on ${machine}`);
  return keys;
}

/** Collects credentials of the signing set. Returns a function that asserts whether each server accepts them. */
export async function leak(lab: Lab, { etcd = true } = {}) {
  const pair = (name) => lab.on(lab.controlPlanes[0], `cat ${pki}/${name}.{crt,key}`);
  const admin = `${lab.client.cert}${lab.client.key}`;
  const [proxy, etcdClient] = await Promise.all(["front-proxy-client", "apiserver-etcd-client"].map(pair));
  const token = (await lab.kubectl(["create", "token", "default", "--duration=2h"])).trim();
  const [ca] = certificatesIn(`${lab.client.ca}`);
  const proxyCa = await lab.on(lab.controlPlanes[0], `openssl x509 -in ${pki}/front-proxy-ca.crt`);
  const leaked = await keysInUse(lab, etcd);
  const status = (machine, path, pem, header = "Accept: */*") =>
    lab.on(
      machine,
      `cat >/run/leaked.pem; curl -sk --http1.1 -m 10 -o /dev/null -w '%{http_code}' -H '${header}' \
       ${pem ? "--cert /run/leaked.pem" : ""} "https://$(hostname -I | cut -d' ' -f1):${path}" || true`,
      { input: pem },
    );
  return async (works: boolean) => {
    const expected = works ? "200" : "401";
    for (const node of lab.controlPlanes) {
      expect(await status(node, "6443/api", admin), `kubeconfig on ${node}`).toBe(expected);
      expect(await status(node, "6443/api", "", `Authorization: Bearer ${token}`), `token on ${node}`).toBe(expected);
      expect(await status(node, "6443/api", proxy, "X-Remote-User: a"), `front proxy on ${node}`).toBe(expected);
    }
    for (const node of [...lab.controlPlanes, ...lab.workers])
      expect(await status(node, "10250/pods", admin), `kubelet on ${node}`).toBe(expected);
    for (const member of etcd ? lab.members : [])
      expect(await status(member, "2379/version", etcdClient), `etcd on ${member}`).toBe(works ? "200" : "000");
    const { data } = await lab.get("configmap", "-n=kube-system", "extension-apiserver-authentication");
    const root = await lab.get("configmap", "kube-root-ca.crt");
    const info = await lab.get("configmap", "-n=kube-public", "cluster-info");
    const published = atob(/authority-data: (\S+)/.exec(info.data.kubeconfig)[1]);
    for (const text of [data["client-ca-file"], root.data["ca.crt"], published]) expect(text.includes(ca)).toBe(works);
    expect(data["requestheader-client-ca-file"].includes(proxyCa)).toBe(works);
    if (works) return;
    const surviving = [...(await keysInUse(lab, etcd))].filter(([key]) => leaked.has(key));
    expect(surviving.map(([, location]) => location)).toEqual([]);
  };
}

/** Asserts that this key set has issued every certificate on every machine. */
export async function isSignedBy(lab: Lab, set: "initial" | "next") {
  const print = `shopt -s nullglob
    for file in ${pki}/{,etcd/}*.crt /var/lib/kubelet/pki/*-current.pem; do openssl x509 -in $file; done
    for file in /etc/kubernetes/*.conf; do sed -n 's/.*client-certificate-data: //p' $file | base64 -d; done`;
  for (const machine of [...lab.controlPlanes, ...lab.workers, ...lab.etcdMachines]) {
    const leaves = certificatesIn(await lab.on(machine, print))
      .map((pem) => new X509Certificate(pem))
      .filter(({ ca }) => !ca);
    expect(leaves.length).toBeGreaterThan(1);
    for (const { subject, issuer } of leaves)
      expect(issuer.endsWith("-next"), `${subject} on ${machine}`).toBe(set === "next");
  }
}

/** The manual's commands that import the keys of a cluster in `kubeadm` mode. */
export function importCommands(topology: string): string {
  const [, block] = textOf("docs/certificates.md").split("## Clusters in `kubeadm` mode")[1].split(/```.*/);
  return block
    .split("\n")
    .filter((line) => !line.includes("# only") || line.endsWith(topology))
    .join("\n");
}
