import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { command, isHealthy, succeeds } from "../../support/cluster/command";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll } from "../../support/process";

export async function certificatesOf(lab: Lab): Promise<Any[]> {
  const { certificates, unreachable } = JSON.parse((await command(lab, "certs", "--output=json")).stdout);
  expect(unreachable).toEqual([]);
  return certificates;
}

/** Returns a script that writes all CAs and their keys to /tmp/ca. */
async function authorities(lab: Lab): Promise<string> {
  const { resources } = JSON.parse((await lab.pulumi("stack", "export", "--show-secrets")).stdout).deployment;
  const external = resources.find(({ urn }: Any) => /SelfSignedCert::.*etcd/.test(urn))?.outputs;
  let script = "mkdir -p /tmp/ca\n";
  for (const file of ["ca", "front-proxy-ca", "etcd/ca"].flatMap((ca) => [`${ca}.crt`, `${ca}.key`])) {
    const pem =
      external && file === "etcd/ca.key"
        ? JSON.parse(external.privateKeyPem.plaintext)
        : await lab.on("cp-1", `cat /etc/kubernetes/pki/${file}`);
    script += `echo '${pem}' >/tmp/ca/${file.replace("/", "-")}\n`;
  }
  return script;
}

export function recoversFromExpiry(lab: Lab): void {
  const machines = [...lab.etcdMachines, ...lab.controlPlanes, ...lab.workers];

  test("status and up name the recovery command after the machines boot with expired certificates", async () => {
    // Otherwise the timer would recover the control-plane nodes first.
    lab.configure({ cluster: { certificates: { ...lab.config.cluster.certificates, autoRenew: false } } });
    await lab.up();
    await lab.kubectl(["create", "configmap", "before-expiry"]);
    const input = (await authorities(lab)) + readFileSync(join(__dirname, "expire.sh"), "utf8");
    await Promise.all(machines.map((machine) => lab.on(machine, "bash -s", { input })));
    await lab.kill(...machines);
    for (const machine of machines) await lab.engine("start", lab.container(machine));
    const certificates = await poll("the machines to boot", 60, () => certificatesOf(lab));
    expect(certificates.filter(({ machine, renewedBy, days }) => machine && renewedBy !== "none" && days >= 0)).toEqual(
      [],
    );

    const status = await command(lab, "status");
    expect(status.status).toBe(2);
    expect(status.output).toContain("kubeadm-ha certs renew");
    lab.configure({ cluster: { kubelet: { maxPods: 99 } } });
    await expect(lab.up()).rejects.toThrow("kubeadm-ha certs renew");
  });

  test("certs renew recovers all machines and writes a working kubeconfig", async () => {
    const file = `${lab.kubeconfig}-renewed`;
    const start = Date.now();
    const output = await succeeds(lab, "certs", "renew", "--kubeconfig", file);
    await isHealthy(lab);
    console.log(`${output}healthy after ${(Date.now() - start) / 1000} s`);
    expect(output).not.toContain("PRIVATE KEY");
    lab.trust(readFileSync(file, "utf8"));
    await lab.get("configmap", "before-expiry");
    expect((await certificatesOf(lab)).filter(({ days }) => days < 0)).toEqual([]);
  });

  test("the update that failed then resumes, and leaves no drift", async () => {
    await lab.up();
    expect(await succeeds(lab, "repair")).toBe("No drift was found.\n");
  });
}
