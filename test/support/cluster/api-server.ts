import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { output, poll, Running } from "../process";
import { closedPort } from "../sshd";
import { controlPlanePrograms, labBundle } from "./programs";

/** The real kube-apiserver and etcd on loopback, without controllers or nodes. */
export class ApiServer {
  readonly directory = mkdtempSync(join(tmpdir(), "api-server-"));
  readonly kubeconfig = join(this.directory, "admin.conf");
  /** One self-signed certificate is the CA, the server's certificate and the administrator's certificate. */
  readonly certificate = join(this.directory, "ca.crt");
  /** The path of the real kubectl. */
  kubectlPath = "";
  private readonly processes: Running[] = [];

  async start(): Promise<void> {
    const bundle = await labBundle();
    this.kubectlPath = join(bundle, "bin/kubectl");
    const [client, peer, port] = await Promise.all([closedPort(), closedPort(), closedPort()]);
    const [etcd, peers] = [client, peer].map((each) => `http://127.0.0.1:${each}`);
    const key = await this.writeCredentials(`https://127.0.0.1:${port}`);
    this.startProcess(join(bundle, "bin/etcd"), {
      "data-dir": join(this.directory, "etcd"),
      "listen-client-urls": etcd,
      "advertise-client-urls": etcd,
      "listen-peer-urls": peers,
      "unsafe-no-fsync": true,
    });
    const programs = await controlPlanePrograms(bundle, this.directory, ["kube-apiserver"]);
    this.startProcess(join(programs, "kube-apiserver"), {
      "etcd-servers": etcd,
      "bind-address": "127.0.0.1",
      "advertise-address": "127.0.0.1",
      "endpoint-reconciler-type": "none",
      "secure-port": port,
      "tls-cert-file": this.certificate,
      "tls-private-key-file": key,
      "client-ca-file": this.certificate,
      "service-account-issuer": "https://kubernetes.default.svc",
      "service-account-key-file": key,
      "service-account-signing-key-file": key,
      "service-cluster-ip-range": "10.96.0.0/24",
      // These plugins need controllers.
      "disable-admission-plugins": "ServiceAccount,TaintNodesByCondition",
    });
    await poll("the API server", 120, () => this.kubectl(["get", "--raw=/readyz"]));
    await poll("the system namespaces", 60, () => this.kubectl(["get", "namespace", "kube-system", "kube-public"]));
  }

  async stop(): Promise<void> {
    for (const each of this.processes) each.crash();
    await Promise.allSettled(this.processes.map(({ ended }) => ended));
  }

  kubectl(args: string[], input?: string): Promise<string> {
    const flags = [`--kubeconfig=${this.kubeconfig}`, `--cache-dir=${this.directory}/cache`];
    return output([this.kubectlPath, ...flags, ...args], { input });
  }

  /** Creates objects with their status. The server rejects any field that Kubernetes does not have. */
  async create(objects: { status?: object }[]): Promise<void> {
    const apply = (items: object[], ...flags: string[]) =>
      this.kubectl(
        ["apply", "--server-side", "--force-conflicts", "--validate=strict", ...flags, "-f", "-"],
        items.map((item) => JSON.stringify(item)).join("\n"),
      );
    await apply(objects.map(({ status, ...object }) => object));
    const withStatus = objects.filter(({ status }) => status !== undefined);
    if (withStatus.length > 0) await apply(withStatus, "--subresource=status");
  }

  private startProcess(binary: string, flags: Record<string, unknown>): void {
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    this.processes.push(new Running([binary, ...args], { deadline: 900 }));
  }

  /** Returns the path of the private key. */
  private async writeCredentials(server: string): Promise<string> {
    const key = join(this.directory, "ca.key");
    await output([
      ...["openssl", "req", "-x509", "-nodes", "-newkey", "rsa:2048", "-keyout", key, "-out", this.certificate],
      ...["-subj", "/O=system:masters/CN=admin", "-addext", "subjectAltName=IP:127.0.0.1"],
    ]);
    const [certificateData, keyData] = [this.certificate, key].map((file) => readFileSync(file, "base64"));
    writeFileSync(
      this.kubeconfig,
      `current-context: test
contexts: [{ name: test, context: { cluster: test, user: admin } }]
clusters:
- name: test
  cluster:
    certificate-authority-data: ${certificateData}
    server: ${server}
users:
- name: admin
  user:
    client-certificate-data: ${certificateData}
    client-key-data: ${keyData}
`,
    );
    return key;
  }
}
