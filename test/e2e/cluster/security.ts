import { randomBytes } from "node:crypto";
import tls from "node:tls";
import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll } from "../../support/process";
import { auditLines, flagsOf, nobody, privilegedPod } from "./hardening";

/** Tests the security defaults that docs/security.md describes. */
export function isSecure(lab: Lab): void {
  test("encrypts Secrets in etcd, but not ConfigMaps", async () => {
    const password = randomBytes(16).toString("hex");
    await lab.kubectl(["create", "configmap", "plain", `--from-literal=password=${password}`]);
    await lab.kubectl(["create", "-f", "-"], {
      input: JSON.stringify({
        apiVersion: "v1",
        kind: "Secret",
        metadata: { name: "sealed" },
        stringData: { password },
      }),
    });
    expect(await stored(lab, "configmaps/default/plain")).toContain(password);
    const secret = await stored(lab, "secrets/default/sealed");
    expect(secret).toMatch(/^k8s:enc:secretbox:v1:key-1:/);
    expect(secret).not.toContain(password);
    const { data } = await lab.get("secret", "sealed");
    expect(Buffer.from(data.password, "base64").toString()).toBe(password);
  });

  test("audits access to a Secret without its content, and limits the size and age of the log", async () => {
    const lines = await auditLines(lab, "sealed");
    const creation = lines.find(({ verb }: Any) => verb === "create");
    expect(creation).toMatchObject({
      level: "Metadata",
      user: { username: "kubeadm-ha-admin" },
      objectRef: { resource: "secrets", namespace: "default", name: "sealed" },
      responseStatus: { code: 201 },
    });
    expect(creation).not.toHaveProperty("requestObject");
    expect(lines.some(({ verb }: Any) => verb === "get")).toBe(true);
    for (const machine of lab.controlPlanes)
      expect(await flagsOf(lab, machine)).toMatch(
        /--audit-log-maxage=30\n--audit-log-maxbackup=10\n--audit-log-maxsize=100\n/,
      );
  });

  test("only root can read the security settings, kubelet files, etcd data and audit log", async () => {
    const modes = {
      "/etc/kubernetes/security": "700",
      "/etc/kubernetes/security/encryption.yaml": "600",
      "/etc/systemd/system/kubelet.service": "600",
      "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf": "600",
      "/var/lib/etcd": "700",
      "/var/lib/kubelet/config.yaml": "600",
      "/var/log/kubernetes/audit": "700",
      "/var/log/kubernetes/audit/audit.log": "600",
    };
    const expected = Object.entries(modes).map(([path, mode]) => `${mode} root ${path}\n`);
    for (const machine of lab.controlPlanes)
      expect(await lab.on(machine, `stat -c '%a %U %n' ${Object.keys(modes).join(" ")}`), machine).toBe(
        expected.join(""),
      );
  });

  test("allows anonymous requests only to the health endpoints", async () => {
    const paths = ["/livez", "/readyz", "/healthz", "/version", "/api", "/readyz/etcd", "/openid/v1/jwks"];
    const answers = await Promise.all(paths.map(async (path) => [path, await lab.request(path, 5_000, nobody)]));
    expect(Object.fromEntries(answers)).toEqual({
      "/livez": 200,
      "/readyz": 200,
      "/healthz": 200,
      "/version": 401,
      "/api": 401,
      "/readyz/etcd": 401,
      "/openid/v1/jwks": 401,
    });
  });

  test("every server rejects TLS 1.1, and TLS 1.2 ciphers without authenticated encryption", async () => {
    await speak(lab, Object.values(handshakes));
  });

  test("admits a privileged pod with a warning and an audit annotation; kube-system gets no warning", async () => {
    const elsewhere = await privilegedPod(lab, "default");
    expect(elsewhere.output).toContain('Warning: would violate PodSecurity "baseline:latest": privileged');
    expect(elsewhere.status).toBe(0);
    const [line] = await auditLines(lab, "dryRun=All", '"name":"privileged"');
    expect(line.annotations).toHaveProperty(["pod-security.kubernetes.io/audit-violations"]);
    const system = await privilegedPod(lab, "kube-system");
    expect(system.output).not.toContain("violate");
    expect(system.status).toBe(0);
  });

  test("API servers verify the kubelets' serving certificates against the cluster CA", async () => {
    const authority = await lab.on("cp-1", "cat /etc/kubernetes/pki/ca.crt");
    for (const { name, address } of lab.configured.controlPlanes) {
      const subject = await subjectOf(address, 10250, authority);
      expect(subject).toEqual({ O: "system:nodes", CN: `system:node:${name}` });
      expect(await flagsOf(lab, name)).toContain("--kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt\n");
    }
    // Reading a pod's log makes the API server connect to the kubelet of that node.
    const { items } = await lab.get("pods", "-n=kube-system", "-l=k8s-app=kube-proxy");
    expect(items).toHaveLength(lab.controlPlanes.length + lab.workers.length);
    for (const { metadata } of items)
      expect(await lab.kubectl(["-n=kube-system", "logs", metadata.name, "--tail=1"])).not.toBe("");
  });

  test("approves a kubelet's serving certificate only for its own name and address", async () => {
    const [, own, other] = lab.configured.controlPlanes;
    const requests = {
      "of-itself": `IP:${own.address}, DNS:${own.name}`,
      "of-another-address": `IP:${other.address}, DNS:${own.name}`,
      "of-another-name": `IP:${own.address}, DNS:${other.name}`,
    };
    for (const [name, names] of Object.entries(requests)) await requestAsKubelet(lab, own.name, name, names);
    // Kubernetes accepts any name for a CSR, even one with newlines. This name adds a forged line to the list of CSRs
    // that the approver script reads. The line claims that the other node requested the CSR `of-another-name`.
    const { spec } = await lab.get("csr", "of-another-name");
    const line = `of-another-name|system:node:${other.name}|server+auth,||${spec.request}`;
    await requestAsKubelet(lab, own.name, `more\n${line}\n`, `DNS:${own.name}`);
    await poll("the valid CSR to be approved", 90, async () => {
      const { status } = await lab.get("csr", "of-itself");
      expect(status.certificate).toBeDefined();
    });
    const journal = "journalctl --unit=kubeadm-ha-approve --output=cat";
    for (const machine of lab.controlPlanes)
      await poll(`the approver on ${machine} to log the invalid CSRs`, 90, async () => {
        const log = await lab.on(machine, journal);
        expect(log).toContain(`of-another-address stays pending: ${other.address} is not an address of ${own.name}`);
        expect(log).toContain(`of-another-name stays pending: 'DNS:${other.name}' is not a name of ${own.name}`);
        expect(log).toMatch(/^more%0Aof-another-name%7C.* stays pending: no kubelet calls a request so$/m);
      });
    for (const name of ["of-another-address", "of-another-name"])
      expect((await lab.get("csr", name)).status, name).toEqual({});
  });
}

/** Returns the raw value of an object in etcd. */
async function stored(lab: Lab, path: string): Promise<string> {
  const { kvs } = await lab.etcd("cp-1", "get", `/registry/${path}`);
  return Buffer.from(kvs[0].value, "base64").toString("latin1");
}

/** The ports of the TLS servers on a control-plane node. */
const servers = { kubernetes: 6443, etcd: 2379, peers: 2380, kubelet: 10250, manager: 10257, scheduler: 10259 };

/** Maps flags of `openssl s_client` to the expected TLS version or alert, for a cluster with default settings. */
const handshakes = {
  "-tls1_1 -cipher DEFAULT@SECLEVEL=0": "protocol version",
  // Go servers accept these ciphers by default.
  "-tls1_2 -cipher ECDHE-ECDSA-AES128-SHA:ECDHE-RSA-AES128-SHA": "handshake failure",
  "-tls1_2": "TLSv1.2",
  "-tls1_3": "TLSv1.3",
};

/** Asserts the TLS handshake results of every server on cp-1. `outcomes` has one entry per key of `handshakes`. */
export async function speak(lab: Lab, outcomes: string[]): Promise<void> {
  for (const [server, port] of Object.entries(servers))
    expect(await tryHandshakes(lab, port), server).toEqual(outcomes);
}

/** Tries each handshake with a server on cp-1. Returns the negotiated protocol version or the TLS alert of each. */
async function tryHandshakes(lab: Lab, port: number): Promise<string[]> {
  const attempts = Object.keys(handshakes).map(
    (flags) =>
      `openssl s_client -brief -connect "$server" -cert $pki.crt -key $pki.key ${flags} </dev/null 2>&1 | grep -m 1 -E 'Protocol version|alert'`,
  );
  const output = await lab.on(
    "cp-1",
    `pki=/etc/kubernetes/pki/etcd/healthcheck-client
    server=$(ss -Hltn "sport = :${port}" | awk '{ sub(/\\*/, "127.0.0.1", $4); print $4; exit }')
    ${attempts.join(" || true\n")} || true`,
  );
  return output
    .trim()
    .split("\n")
    .map((line) => /(?:Protocol version: |alert )([^:]+)/.exec(line)?.[1] ?? line);
}

/** Returns the subject of a server's certificate. Fails unless `ca` signed the certificate for that address. */
function subjectOf(host: string, port: number, ca: string): Promise<object> {
  return new Promise((resolve, reject) => {
    const socket = tls.connect({ host, port, ca, timeout: 5_000 }, () => {
      resolve({ ...socket.getPeerCertificate().subject });
      socket.destroy();
    });
    socket.once("error", reject).once("timeout", () => socket.destroy(new Error(`${host}:${port} timed out`)));
  });
}

/** Requests a serving certificate with the kubelet's credentials, as a compromised node could. */
async function requestAsKubelet(lab: Lab, machine: string, name: string, names: string): Promise<void> {
  const request = `openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null \
    -subj /O=system:nodes/CN=system:node:${machine} -addext 'subjectAltName = ${names}' 2>/dev/null`;
  const object = {
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: { name },
    spec: {
      signerName: "kubernetes.io/kubelet-serving",
      usages: ["digital signature", "server auth"],
      request: Buffer.from(await lab.on(machine, request)).toString("base64"),
    },
  };
  await lab.on(machine, "kubectl --kubeconfig /etc/kubernetes/kubelet.conf create -f -", {
    input: JSON.stringify(object),
  });
}
