import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Api } from "../support/cluster/api";
import { labEnvironment, root } from "../support/place";
import { own } from "../support/shell/own";
import { shell } from "../support/shell/shell";

// Whoever has one node, or may make pods, chooses texts that steps read with all rights. Kubernetes takes a line break
// in these, a real kubectl prints it, and a line is another object to a shell.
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
    "api/v1/namespaces/kube-system/pods": ["coredns-1", "coredns-2"].map((name) => pod("kube-system", name)),
    "apis/certificates.k8s.io/v1/certificatesigningrequests": [request],
  });
});
afterAll(() => api.stop());

/** What lines of bash print that ask this cluster. */
function asked(lines: string, ...libraries: string[]): string {
  const { status, stdout, stderr } = shell(
    `export HOME=$there; cd $there; server=${api.url}; kube() { ${kubectl} --server=$server "$@"; }
     ${lines}`,
    { libraries: ["shell/kube/api", ...libraries] },
  );
  expect(status, stderr).toBe(0);
  return stdout;
}

test("a Node is one line to who settles them all, and nothing but addresses are taken for such", () => {
  const read = `NODES=$there/nodes DRAIN_MARK=kubeadm-ha/leaving; NOTES=(kubeadm-ha/taints $DRAIN_MARK)
    ${own("membership/reconcile.sh", "list_nodes")}
    list_nodes; cat $NODES; kube_control_planes`;
  expect(asked(read).split("\n")).toEqual([
    expect.stringMatching(/^cp-1\|=\|=\|\|\|True%0Acp-2%7C[^|]*\|cloud:\/\/one\\n/),
    "cp-1 ",
    "",
  ]);
});

test("a version that a kubelet tells is counted with as a number, and no command", () => {
  const checks = `${own("rollout/upgrade.sh", "upgrade_minor")}
    ${own("rollout/upgrade-checks.sh", "upgrade_refuse_skew")}
    (upgrade_refuse_skew 1.37.1 1.37.2) 2>&1 || true; ls`;
  const told = asked(checks);
  expect(told).toMatch(/^error: the kubelet of cp-1 is 1\.a%5B.*%0Acp-2\+v1\.30\.0, too old/);
  expect(told).not.toContain("\nran\n");
});

test("pods that are to move, and those of cluster DNS, are no others", () => {
  expect(asked("evict_movable cp-1", "shell/kube/evict")).toBe("of-web default web\n");
  const deleted = `${own("control-plane/spread.sh", "spread_dns")}
    logged() { echo "$*"; }; spread_dns cp-2`;
  expect(asked(deleted)).toBe("join kube -n kube-system delete pod --wait=false --ignore-not-found coredns-1\n");
});

test("a worker's pod is no API server that the upgrade of addons would wait for", async ({ onTestFinished }) => {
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
    allowlist_read() { printf 'cp-1\\nworker-1\\n' >$ALLOWLIST; }
    server=${other.url} api_servers_read; cat $INPUT/api-servers`;
  expect(asked(read, "shell/membership/allowlist")).toBe("cp-1 a:v1.37.2\n");
});

test("a request for a certificate is one line to who approves them", () => {
  const script = join(root, "components/control-plane/approver/approve.sh");
  expect(
    asked(
      `eval "$(grep ^REQUEST ${script})"; kube get certificatesigningrequests -o "go-template={{range .items}}$REQUEST{{end}}"`,
    ),
  ).toBe("x%0Acsr-2%7Csystem%3Anode%3Acp-2%7Cserver%2Bauth%2C%7C%7CeA%3D%3D|system%3Anode%3Acp-1|server+auth,||eA==\n");
});
