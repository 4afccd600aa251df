// Runs a built `kubeadm-ha` against a fake Pulumi, a fake ssh and fake API servers. The stack is the frozen `vms` of
// release 0.5: three control-plane nodes with a virtual IP, and three workers.
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { createSecureServer } from "node:http2";
import { join } from "node:path";
import { kubeconfig } from "../../../components/kubeadm/kubeconfig";
import { newAuthority } from "../authority";
import type { Any } from "../model";
import { type Ended, output, run } from "../process";
import { digestOf } from "../pulumi/previews";
import { isSecret, secret } from "../pulumi/provider";
import { Sandbox } from "../shell/sandbox";
import { newSshKey } from "../ssh-key";
import { readFixture } from "./releases";

/** How a cluster differs from a healthy cluster without pending changes. */
export interface Conditions {
  /** Branches of a bash `case "$machine $action"`, where the action is the arguments of the script that ssh sends. */
  ssh?: string;
  /** API responses by the end of their path: an object, an HTTP status, or "reset" to drop the endpoint's connections. */
  api?: Record<string, object | number | "reset">;
  /** The steps of `pulumi preview`. */
  preview?: () => Any[];
  /** The first phase of a CA rotation has finished. */
  isRotating?: boolean;
  /** `pulumi up` fails. */
  updateFails?: boolean;
  /** Every wait of the command reaches its time limit. */
  timesOut?: boolean;
}

const { state } = readFixture("0.5", "vms");
const hosts = { "cp-1": 11, "cp-2": 12, "cp-3": 13, "w-1": 21, "w-2": 22, "x-1": 31 };
const controlPlanes = ["cp-1", "cp-2", "cp-3"];
const sshKey = newSshKey();

/** The steps of a preview that applies `op` to every resource of a frozen stack. */
export function stepsOf(op: string, fixture = "vms"): Any[] {
  const mask = (_: string, value: unknown) => (isSecret(value) ? "[secret]" : value);
  return readFixture("0.5", fixture).state.deployment.resources.map(({ outputs, ...resource }) => {
    const copy = () => JSON.parse(JSON.stringify(resource, mask));
    return {
      op,
      urn: resource.urn,
      oldState: op === "create" ? null : copy(),
      newState: op === "delete" ? null : copy(),
    };
  });
}

export function childUrn(parent: string, type: string, name: string): string {
  return parent.replace(/::[^:]+$/, () => `$${type}::${name}`);
}

const unchanged = digestOf(stepsOf("same"));

/** One self-signed certificate serves as the CA, and as the certificate of every server and client. */
async function createIdentity(): Promise<{ certificate: string; privateKey: string }> {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout - -subj /CN=cp-1 -days 3650";
  const pem = await output(["openssl", ...request.split(" "), "-addext", "subjectAltName=DNS:cp-1"]);
  const [privateKey, certificate] = pem.split(/(?=-----BEGIN)/);
  return { certificate, privateKey };
}

const identity = createIdentity();

async function renderState({ isRotating }: Conditions): Promise<string> {
  const copy = structuredClone(state);
  const { resources } = copy.deployment;
  const inventory = resources.find(({ type }) => type === "kubeadm-ha:index:Inventory");
  const { kubeconfigEndpoint, ...cluster } = JSON.parse(inventory.outputs.cluster.plaintext);
  const own = await identity;
  const values = { clusterName: "prod", endpoint: "10.0.0.10:6443", caCertificate: own.certificate, user: "admin" };
  cluster.kubeconfig = kubeconfig({ ...values, ...own }).replace(/( +)server:/, "$1tls-server-name: cp-1\n$&");
  // This gives a drill 10 s more for its gaps, which a busy machine needs.
  cluster.networkLoadBalancer = true;
  inventory.outputs.cluster.plaintext = JSON.stringify(cluster);
  if (isRotating) resources.push(...listRotationResources(inventory.parent));
  return JSON.stringify(copy);
}

function listRotationResources(cluster: string): Any[] {
  const child = (parent: string, type: string, name: string) => ({ urn: childUrn(parent, type, name), type, parent });
  const rotation = child(cluster, "kubeadm-ha:index:KeyRotation", "prod-rotation");
  const begun = { sets: ["old", "new"], previous: ["old"], former: "old", first: "old", serial: 1 };
  const records = Object.entries({ begun, finished: 1 }).map(([name, record]) => ({
    ...child(rotation.urn, "kubeadm-ha:index:StateRecord", `prod-rotation-${name}-record`),
    outputs: { record: { ...secret(undefined), plaintext: JSON.stringify(record) } },
  }));
  return [rotation, ...records];
}

const members = controlPlanes.map((name, i) => ({
  ID: `${i + 1}`,
  name,
  peerURLs: [`https://10.0.0.${hosts[name]}:2380`],
}));

/** What cli/lib/facts/health.sh prints on a healthy machine. */
function renderHealth(name: string, certificate: string): string {
  const lines = [`certificate /var/lib/kubelet/pki/kubelet-client-current.pem ${certificate}`, "disk / 50000000"];
  const member = members.find((each) => each.name === name);
  if (member === undefined) return `${lines.join("\n")}\nend\n`;
  const status = { header: { member_id: member.ID }, leader: "1", dbSize: "1000", dbSizeQuota: "9000" };
  return `${lines.join("\n")}
certificate /etc/kubernetes/pki/ca.crt ${certificate}
certificate /etc/kubernetes/pki/apiserver.crt ${certificate}
image kube-apiserver registry.k8s.io/kube-apiserver:v1.37.2
apiserver 200 0.01
etcd-status ${JSON.stringify(status)}
etcd-members ${JSON.stringify({ members })}
etcd-health {"health":"true"}
${controlPlanes.map((backend) => `backend ${backend} UP L7OK`).join("\n")}
virtual-address 10.0.0.10 ${name === "cp-2" ? "here" : "elsewhere"}
backup saved=2027-01-01T00:00:00Z
backup file=${name}-20270101T000000Z-r1.tar.gz
backup size=1000
end
`;
}

const nodes = Object.entries(hosts).map(([name, host]) => ({
  metadata: { name, labels: controlPlanes.includes(name) ? { "node-role.kubernetes.io/control-plane": "" } : {} },
  spec: {},
  status: {
    addresses: [{ type: "InternalIP", address: `10.0.0.${host}` }],
    nodeInfo: { kubeletVersion: "v1.37.2" },
    conditions: [{ type: "Ready", status: "True" }],
  },
}));
const lease = { spec: { holderIdentity: "cp-1_1", renewTime: "2999-01-01T00:00:00Z", leaseDurationSeconds: 15 } };

const healthyApi: Conditions["api"] = {
  "/readyz": {},
  "/nodes": { items: nodes },
  "/kube-controller-manager": lease,
  "/kube-scheduler": lease,
  "/services": { items: [{ spec: { trafficDistribution: "PreferSameNode" } }] },
  "/apiservices": { items: [] },
  webhookconfigurations: { items: [] },
  "/namespaces": { metadata: { name: "drill" } },
  "/drill": {},
  // Every write of a drill is listed.
  "/drill/configmaps": { items: Array.from({ length: 2000 }, (_, i) => ({ metadata: { name: `drill-${i}` } })) },
};

/** What `node.sh cluster` prints if kubeadm alone has created the cluster. `adopt` refuses loopback addresses. */
function renderDocuments(): string {
  const networking = { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/12", dnsDomain: "cluster.local" };
  const configuration = { kubernetesVersion: "v1.37.2", controlPlaneEndpoint: "10.0.0.10:6443", networking };
  const documents = { nodes: { items: nodes }, "kubeadm-config": { ...configuration, etcd: { local: {} } } };
  return Object.entries(documents)
    .map(([name, document]) => `document ${name} ${btoa(JSON.stringify(document).replaceAll("10.0.0.", "192.0.2."))}\n`)
    .join("");
}

const pulumi = `[[ $* != *missing* ]] || { echo "error: no stack named 'missing' found" >&2; exit 255; }
case "$*" in
  "stack export"*) cat $there/state ;;
  "stack --show-name") echo test ;;
  "preview --json"*) cat $there/preview ;;
  "config --json"* | "config get"*) echo {} ;;
  "up "*) [ ! -e $there/update-fails ] ;;
esac`;

/** `ssh -G` only prints the configuration. A script without arguments gets the health facts and a passed check. */
const renderSsh = (branches = "") => `[[ $1 != -G* ]] || PATH=\${PATH#*:} exec ssh "$@"
script=$(cat)
action=$(sed -n '2s/^set -- //p' <<<"$script")
host=$(grep -sPom1 'HostName \\K.*' ssh_config || echo "\${@: -2:1}")
machine=$(<"$there/names/\${host##*.}")
down() { echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255; }
health() { cat "$there/health/$machine"; }
echo "== kubeadm-ha"
case "$machine $action" in
  ${branches}
  *" ") health; echo "== end" ;;
esac`;

/** Starts the endpoint and the API servers. `local` converts their addresses. */
async function serveApi(api: Conditions["api"], local: (text: string) => string) {
  const { certificate: cert, privateKey: key } = await identity;
  const answers = [...Object.entries(api ?? {}), ...Object.entries(healthyApi)];
  const start = async (host: number) => {
    const server = createSecureServer({ cert, key, allowHTTP1: true }, (request, response) => {
      const [, answer = 404] = answers.find(([end]) => request.url.split("?")[0].endsWith(end)) ?? [];
      if (answer === "reset") return void request.socket.destroy();
      response.statusCode = typeof answer === "number" ? answer : 200;
      request.resume();
      response.end(local(JSON.stringify(answer)));
    });
    await once(server.listen(6443, local(`10.0.0.${host}`)), "listening");
    return server;
  };
  return Promise.all([10, ...controlPlanes.map((name) => hosts[name])].map(start));
}

/**
 * Runs the command of the built package in `checkout`, in a folder with the files `key`, `known_hosts` and `preview`.
 * Each run moves the stack's network 10.0.0.0/24 to its own loopback addresses.
 */
export async function runOnFakeCluster(checkout: string, line: string, conditions: Conditions): Promise<Ended> {
  const network = `127.${randomInt(64, 255)}.${randomInt(256)}.`;
  const local = (text: string): string => text.replaceAll("10.0.0.", network);
  const base64 = ({ certificate }): string => certificate.replace(/-----.*-----|\n/g, "");
  const sandbox = new Sandbox({ pulumi, ssh: local(renderSsh(conditions.ssh)) });
  const servers = await serveApi(conditions.api, local);
  try {
    sandbox.write("state", local(await renderState(conditions)));
    sandbox.write("preview", conditions.preview ? digestOf(conditions.preview()) : unchanged);
    sandbox.write("documents", renderDocuments());
    sandbox.write("nodes", local(JSON.stringify({ items: nodes })));
    // Outside a project, `init` and `adopt` would run `npm pack`.
    sandbox.write("Pulumi.yaml", "{ name: kubeadm-ha, stackConfigDir: stacks }");
    sandbox.write("key", sshKey.private, 0o600);
    sandbox.write("known_hosts", `${network}* ${sshKey.public}\n`);
    sandbox.write("premature", base64(await newAuthority({ from: 2 })));
    sandbox.write("expired", base64(await newAuthority({ from: -2, days: -1 })));
    sandbox.write("identity", Object.values(await identity).join(""));
    if (conditions.updateFails) sandbox.write("update-fails", "");
    for (const [name, host] of Object.entries(hosts)) {
      sandbox.write(`names/${host}`, name);
      sandbox.write(`health/${name}`, local(renderHealth(name, base64(await identity))));
    }
    const env = {
      PATH: `${sandbox.there}/bin:${process.env.PATH}`,
      HOME: sandbox.there,
      TMPDIR: sandbox.there,
      SHLVL: "1",
      SKIPPED_SECONDS: conditions.timesOut ? "600" : "0",
    };
    const node = [process.execPath, `--require=${join(__dirname, "fast-clock.js")}`];
    const command = [...node, join(checkout, "dist/cli/main.js"), ...local(line).split(" ")];
    return await run(command, { cwd: sandbox.there, env, deadline: 180 });
  } finally {
    for (const server of servers) server.close();
    rmSync(sandbox.there, { recursive: true, force: true });
  }
}
