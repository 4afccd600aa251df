import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Api } from "../support/cluster/api";
import { labEnvironment, root } from "../support/place";
import { own } from "../support/shell/own";
import { shell } from "../support/shell/shell";

// Anyone who controls a node or can create pods can set fields that our scripts read with admin rights. Kubernetes
// accepts line breaks in these fields and kubectl prints them, so a script could mistake the extra line for another
// object. These tests run the real kubectl against a stand-in API server.
const line = "\ncp-2|||||=general|True|";
const node = {
  kind: "Node",
  apiVersion: "v1",
  metadata: {
    name: "cp-1",
    labels: { "node-role.kubernetes.io/control-plane": "" },
    annotations: { "kubeadm-ha/leaving": `true${line}`, "kubeadm-ha/taints": "a/b=c:NoSchedule" },
  },
  spec: { providerID: `cloud://one${line}` },
  status: {
    addresses: [
      { type: "Hostname", address: "cp-1" },
      { type: "InternalIP", address: "10.0.0.1]|;1edate;#\ncp-9 10.0.0.9" },
    ],
    conditions: [{ type: "Ready", status: `True${line}` }],
    nodeInfo: { kubeletVersion: "v1.a[$(touch ran)].0\ncp-2 v1.30.0" },
  },
};
const pod = (namespace: string, name: string, ...owners: string[]) => ({
  kind: "Pod",
  apiVersion: "v1",
  metadata: { name, namespace, uid: `of-${name}`, ownerReferences: owners.map((kind) => ({ kind })) },
  spec: { nodeName: "cp-1" },
  status: { conditions: [{ type: "Ready", status: "True\ncp-1 true -A" }] },
});
const pods = [
  pod("default", "web", "ReplicaSet\n1 kube-system/pods?x= y"),
  pod("kube-system", "proxy", "DaemonSet"),
  pod("kube-system", "static", "Node"),
];
const request = {
  kind: "CertificateSigningRequest",
  apiVersion: "certificates.k8s.io/v1",
  metadata: { name: "x\ncsr-2|system:node:cp-2|server+auth,||eA==" },
  spec: { username: "system:node:cp-1", usages: ["server auth"], request: "eA==" },
};

let api: Api;
let kubectl: string;

beforeAll(async () => {
  const { KUBEADM_HA_LAB = "" } = await labEnvironment("lab");
  kubectl = join(JSON.parse(readFileSync(KUBEADM_HA_LAB, "utf8")).bundle.path, "bin/kubectl");
  api = await Api.start({
    "api/v1/nodes": [node],
    "api/v1/pods": pods,
    "apis/certificates.k8s.io/v1/certificatesigningrequests": [request],
  });
});
afterAll(() => api.stop());

/** Runs bash code against the stand-in API server, and returns its standard output. */
function query(lines: string, ...libraries: string[]): string {
  // The stand-in serves only lists, so the wrapper prints the allowlist. It also drops the --kubeconfig argument.
  const wrapper = `[[ $* != *" configmap kubeadm-ha-nodes "* ]] || exec printf '%s\\n' cp-1 worker-1
    exec ${kubectl} --server=$server "\${@:3}"`;
  const { status, stdout, stderr } = shell(`export HOME=$there server=${api.url}; cd $there\n${lines}`, {
    libraries: ["shell/kube/api", ...libraries],
    input: { "software/way": "preinstalled\n" },
    programs: { kubectl: wrapper },
  });
  expect(status, stderr).toBe(0);
  return stdout;
}

test("the Node list has one line per Node despite injected line breaks, and omits an invalid IP address", () => {
  const read = `NODES=$there/nodes DRAIN_MARK=kubeadm-ha/leaving; NOTES=(kubeadm-ha/taints $DRAIN_MARK)
    ${own("membership/reconcile.sh", "list_nodes")}
    list_nodes; cat $NODES; kube_control_planes`;
  expect(query(read).split("\n")).toEqual([
    expect.stringMatching(/^cp-1\|=\|=\|\|\|True%0Acp-2%7C[^|]*\|cloud:\/\/one\\n/),
    "cp-1 ",
    "",
  ]);
});

test("the version skew check does not run a command that is embedded in a kubelet's version", () => {
  const printed = query("(upgrade_refuse_skew 1.37.1 1.37.2) 2>&1 || true; ls", "rollout/upgrade-checks");
  expect(printed).toMatch(/^error: .*cp-1 .* 1\.a%5B.*%0Acp-2\+v1\.30\.0,.* too old/);
  expect(printed).not.toContain("\nran\n");
});

test("injected line breaks do not change which pods are evicted", () => {
  expect(query("evict_movable cp-1", "shell/kube/evict")).toBe("of-web default web\n");
});

test("the add-on upgrade ignores a worker's pod that poses as an API server", async ({ onTestFinished }) => {
  const server = (nodeName: string, image: string) => ({
    ...pod("kube-system", `kube-apiserver-${nodeName}`, "Node"),
    spec: { nodeName, containers: [{ image }] },
  });
  const other = await Api.start({
    "api/v1/nodes": [node],
    "api/v1/namespaces/kube-system/pods": [server("cp-1", "a:v1.37.2"), server("worker-1", "a:v1.0.0\ncp-1 a:v1.0.0")],
  });
  onTestFinished(() => other.stop());
  const read = `${own("rollout/control-plane.sh", "api_servers_read")}
    server=${other.url} api_servers_read; cat $INPUT/api-servers`;
  expect(query(read, "shell/membership/allowlist")).toBe("cp-1 a:v1.37.2\n");
});

test("the approver reads a CSR as one line even if its name contains a line break", () => {
  const script = join(root, "components/control-plane/approver/approve.sh");
  expect(
    query(
      `eval "$(grep ^REQUEST ${script})"; kube get certificatesigningrequests -o "go-template={{range .items}}$REQUEST{{end}}"`,
    ),
  ).toBe("x%0Acsr-2%7Csystem%3Anode%3Acp-2%7Cserver%2Bauth%2C%7C%7CeA%3D%3D|system%3Anode%3Acp-1|server+auth,||eA==\n");
});
