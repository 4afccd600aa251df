import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { controlPlanePrograms, labBundle } from "../support/cluster/programs";
import { output, poll, Running, run } from "../support/process";

// Queries the Kubernetes binaries for the flags, feature gates and fields that they accept. The result is this test's
// snapshot file, which kubeadm-ha also uses to validate configurations. To generate the file for a new minor version,
// run vitest with `-u`.
const there = mkdtempSync(join(tmpdir(), "kubeadm-ha-known-"));
let bundle: string;
let programs: string;

beforeAll(async () => {
  bundle = await labBundle();
  programs = await controlPlanePrograms(bundle, there);
});
afterAll(() => rmSync(there, { recursive: true, force: true }));

test("the catalog of flags, feature gates and fields matches the binaries", async () => {
  const version = await output([join(bundle, "bin/kubeadm"), "version", "-o", "short"]);
  const [, minor] = /^v(\d+\.\d+)/.exec(version) ?? [];
  const apiServer = await output([join(programs, "kube-apiserver"), "--help"]);
  const table = {
    apiServer: flagsIn(apiServer, unlisted.apiServer),
    controllerManager: flagsIn(await output([join(programs, "kube-controller-manager"), "--help"]), {}),
    scheduler: flagsIn(await output([join(programs, "kube-scheduler"), "--help"])),
    etcd: flagsIn((await run([join(bundle, "bin/etcd"), "--help"])).output, unlisted.etcd, false),
    admissionPlugins: / list of admission plugins: ([\w, ]+)\./.exec(apiServer)?.[1].split(", "),
    featureGates: await featureGates(),
    kubelet: await fieldsOf("kubelet.config.k8s.io/v1beta1", "KubeletConfiguration"),
    kubeProxy: await fieldsOf("kubeproxy.config.k8s.io/v1alpha1", "KubeProxyConfiguration"),
  };
  await expect(`${JSON.stringify(table, null, 2)}\n`).toMatchFileSnapshot(
    `../../components/kubeadm/versions/flags-${minor}.json`,
  );
});

/** Flags that the binaries accept, although --help does not list them. */
const unlisted = {
  apiServer: { "default-watch-cache-size": "int" },
  etcd: { "config-file": "" },
};

/** Parses the flags in a help text. If `typed` is true, also parses the type of each flag's value. */
function flagsIn(help: string, more: Record<string, string> = {}, typed = true): Record<string, string> {
  const found = [...help.matchAll(/^ +(?:-\w, )?--([a-z][\w-]*)(?: (\S+))?(?= {2,}|$| ')/gm)];
  const flags = found.map(([, name, type = "bool"]): [string, string] => [name, typed ? type : ""]);
  return Object.fromEntries([...flags, ...Object.entries(more)].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/**
 * Returns the top-level fields of a kubeadm configuration kind. It extracts all JSON field names from the kubeadm
 * binary, and puts them in a configuration of this kind. `kubeadm config validate` then reports which names are
 * unknown.
 */
async function fieldsOf(apiVersion: string, kind: string): Promise<string[]> {
  const kubeadm = join(bundle, "bin/kubeadm");
  const all = [...readFileSync(kubeadm, "latin1").matchAll(/json:"(\w+)/g)].map(([, name]) => name);
  const file = join(there, "fields.yaml");
  const among = async (names: string[]): Promise<string[]> => {
    const cluster = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.36.0\n---\n";
    const fields = names.map((name) => `"${name}": null\n`).join("");
    writeFileSync(file, `${cluster}apiVersion: ${apiVersion}\nkind: ${kind}\n${fields}`);
    const { output: printed } = await run([kubeadm, "config", "validate", "--config", file]);
    const unknown = [...printed.matchAll(/unknown field "(\w+)"/g)].map(([, name]) => name);
    if (unknown.length > 0) return names.filter((name) => !unknown.includes(name));
    // kubeadm fails to parse a duration field that is null, and then reports no unknown fields. Split the list of names
    // in half and try each half.
    const half = Math.ceil(names.length / 2);
    return names.length < 2 ? names : [...(await among(names.slice(0, half))), ...(await among(names.slice(half)))];
  };
  const names = [...new Set(all)].filter((name) => name !== "apiVersion" && name !== "kind");
  const known: string[] = [];
  // kubeadm reports at most 100 unknown fields.
  for (let i = 0; i < names.length; i += 90) known.push(...(await among(names.slice(i, i + 90))));
  return known.sort();
}

/**
 * Returns every feature gate with its locked value, or null if the gate is not locked. --help omits some gates that are
 * about to be removed but are still accepted. The metrics of a running API server list all gates.
 */
async function featureGates(): Promise<Record<string, boolean | null>> {
  const pki = join(there, "pki");
  await output([join(bundle, "bin/kubeadm"), "init", "phase", "certs", "all", "--cert-dir", pki]);
  mkdirSync(join(there, "etcd"), { mode: 0o700 });
  const [clients, peers, secure] = [42379, 42380, 46443];
  const url = (port: number) => `http://127.0.0.1:${port}`;
  const etcd = new Running([
    join(bundle, "bin/etcd"),
    `--data-dir=${there}/etcd`,
    `--listen-client-urls=${url(clients)}`,
    `--advertise-client-urls=${url(clients)}`,
    `--listen-peer-urls=${url(peers)}`,
    "--unsafe-no-fsync",
  ]);
  const apiServer = new Running([
    join(programs, "kube-apiserver"),
    `--etcd-servers=${url(clients)}`,
    "--bind-address=127.0.0.1",
    `--secure-port=${secure}`,
    `--client-ca-file=${pki}/ca.crt`,
    `--tls-cert-file=${pki}/apiserver.crt`,
    `--tls-private-key-file=${pki}/apiserver.key`,
    "--service-account-issuer=https://kubernetes.default.svc",
    `--service-account-key-file=${pki}/sa.pub`,
    `--service-account-signing-key-file=${pki}/sa.key`,
  ]);
  const read = (name: string) => readFileSync(join(pki, name));
  const identity = { cert: read("apiserver-kubelet-client.crt"), key: read("apiserver-kubelet-client.key") };
  const options = { host: "127.0.0.1", port: secure, path: "/metrics", ca: read("ca.crt"), ...identity };
  const metrics = () =>
    new Promise<string>((resolve, reject) => {
      request({ ...options, servername: "kubernetes" }, (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (part) => {
          text += part;
        });
        response.on("end", () => (response.statusCode === 200 ? resolve(text) : reject(new Error(text))));
      })
        .on("error", reject)
        .end();
    });
  try {
    const text = await poll("the metrics of an API server", 50, metrics);
    const found = [...text.matchAll(/^kubernetes_feature_enabled\{name="(\w+)",.*\} ([01])$/gm)];
    const gates = found.map(([, name, on]): [string, boolean] => [name, on === "1"]);
    const others = gates.filter(([name]) => !/^All/.test(name)).map(([name, on]) => `${name}=${!on}`);
    const changed = await run([join(programs, "kube-apiserver"), `--feature-gates=${others.join(",")}`]);
    const locked = new Map(
      [...changed.output.matchAll(/feature gate (\w+) to (\w+), feature is (?:locked|PreAlpha)/g)].map(
        ([, name, value]) => [name, value === "false"],
      ),
    );
    expect(locked.size).toBeGreaterThan(5);
    return Object.fromEntries(gates.map(([name]) => [name, locked.get(name) ?? null] as const).sort());
  } finally {
    for (const each of [apiServer, etcd]) each.crash();
  }
}
