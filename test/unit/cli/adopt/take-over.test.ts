import { expect, onTestFinished, test, vi } from "vitest";
import { takeOver } from "../../../../cli/adopt/own/take-over";
import { nodeFacts } from "../../../../cli/lib/facts/node";
import { renderEncryption } from "../../../../cli/lib/new-stack/encryption";
import { newAuthority } from "../../../support/authority";
import { hostKey, sshKey } from "../../../support/fixtures";
import { Sandbox } from "../../../support/shell/sandbox";

const [retired, ca, frontProxy, etcd] = await Promise.all([1, 2, 3, 4].map(() => newAuthority()));
const machine = (name, host) => ({ name, address: `192.0.2.${host}`, hostKey });
const controlPlanes = [1, 2, 3].map((n) => machine(`cp-${n}`, n));
const worker = machine("worker-1", 4);
const config = {
  machines: { controlPlanes, workerPools: [{ name: "general", machines: [worker] }] },
  cluster: { kubernetesVersion: "1.37.2", controlPlaneEndpoint: "192.0.2.10:6443" },
};

/** The files of a control-plane node that has finished phase 3 of a rotation. */
const rotated = {
  "recovery/settings/settings.json": JSON.stringify({ format: 1, config, secrets: [] }),
  "security/encryption.yaml": renderEncryption({ names: ["identity"], keys: [] }),
  "pki/apiserver.crt": ca.certificate,
  "pki/etcd/identity.pem": retired.certificate,
  "pki/sa.key": sshKey,
  ...Object.fromEntries(
    Object.entries({ ca, "front-proxy-ca": frontProxy, "etcd/ca": etcd }).flatMap(([name, authority]) => [
      [`pki/${name}.crt`, authority.certificate],
      [`pki/${name}.key`, authority.privateKey],
    ]),
  ),
};

/** Takes over a cluster whose worker trusts these CAs, and returns the stack configuration. */
async function takeOverWith(workerTrust: string): Promise<string> {
  const project = new Sandbox({
    ssh: `echo '== kubeadm-ha'; cat >/dev/null; cat "$there/$(sed -n 's/ *HostName //p' ssh_config)"`,
    pulumi: "cat >/dev/null",
  });
  for (const { address } of [...controlPlanes, worker]) {
    const files = { member: "", ...(address === worker.address ? { "pki/ca.crt": workerTrust } : rotated) };
    const lines = Object.entries(files).map(([name, text]) => `file ${name} ${btoa(text)}\n`);
    project.write(address, `${lines.join("")}end\n`);
  }
  project.write("Pulumi.yaml", "{ name: kubeadm-ha, stackConfigDir: stacks }");
  const start = process.cwd();
  onTestFinished(() => {
    process.chdir(start);
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  });
  process.chdir(project.there);
  vi.stubEnv("PATH", `${project.there}/bin:${process.env.PATH}`);
  for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, "write").mockReturnValue(true);

  const key = { privateKey: sshKey };
  const ssh = { login: { host: controlPlanes[0].address, port: 22, user: "root", hostKey, ...key } };
  const inspected = [{ ssh, facts: nodeFacts("node cp-1\nend\n") }];
  expect(await takeOver({ inspected, key, keyFiles: [] }, { stack: "prod" })).toBe(0);
  return project.read("stacks/Pulumi.prod.yaml");
}

test("a takeover warns if phase 3 of a rotation stopped before a worker", async () => {
  expect(await takeOverWith(ca.certificate + retired.certificate)).toMatch(/rotation is unfinished.*worker-1/);
});

test("a takeover after a complete rotation has no such warning", async () => {
  const stack = await takeOverWith(ca.certificate);
  expect(stack).toContain("name: worker-1");
  expect(stack).not.toContain("rotation is unfinished");
});
