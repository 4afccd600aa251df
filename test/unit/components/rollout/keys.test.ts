import { describe, expect, test } from "vitest";
import type { Elsewhere } from "../../../support/shell/elsewhere";
import { outdatedNode } from "../../../support/shell/outdated-node";
import { state } from "../../../support/shell/running-node";

const pki = "/etc/kubernetes/pki";
const pem = (...names: string[]) =>
  names.map((name) => `-----BEGIN CERTIFICATE-----\n${name}\n-----END CERTIFICATE-----\n`).join("");

/** Signs the certificates of the API server and of admin.conf again. */
const kubeadm = `case $* in
  "certs renew apiserver "*) for part in crt key; do echo renewed >$root${pki}/apiserver.$part; done ;;
  "certs renew admin.conf "*) [ ! -e $there/disk-full ] || exit 1; echo renewed >>$root/etc/kubernetes/admin.conf ;;
esac`;

/** A control-plane node that signs with the key set "first", and has the input to switch to the key set "second". */
function rotatingNode(): Elsewhere {
  const machine = outdatedNode("control-plane", { kubeadm });
  for (const file of ["ca.crt", "front-proxy-ca.crt", "etcd/ca.crt", "sa.pub"]) {
    machine.write(`${pki}/${file}`, pem("first", "second"));
    machine.input(`keys/${file}`, pem("second", "first"));
  }
  for (const file of ["ca.key", "front-proxy-ca.key", "etcd/ca.key", "sa.key"]) {
    machine.write(`${pki}/${file}`, "first\n", 0o600);
    machine.input(`keys/${file}`, "second\n");
  }
  // The node does not have these two files yet.
  for (const file of ["ca-signer.crt", "etcd/identity.pem"]) machine.input(`keys/${file}`, pem("second"));
  machine.write(`${pki}/apiserver.crt`, "signed by first\n");
  machine.write(`${pki}/apiserver.key`, "original\n", 0o600);
  return machine;
}

/** Runs bash `lines`. Also returns whether the certificate approver was restarted. */
function run(machine: Elsewhere, lines: string) {
  machine.note("calls", "");
  const result = machine.run(["rollout/keys"], lines);
  return { ...result, restarted: machine.read("calls").includes("systemctl try-restart kubeadm-ha-approve") };
}

const kubernetesFiles = (machine: Elsewhere) => machine.files().filter((file) => file.startsWith("/etc/kubernetes/"));

describe("the rollback of new key sets", () => {
  test("restores the CAs, keys, certificates and kubeconfigs with their modes, and deletes added files", () => {
    const machine = rotatingNode();
    const before = kubernetesFiles(machine);
    const applied = run(machine, "keys_apply");
    expect(applied.status, applied.stderr).toBe(0);
    const changed = ["ca.crt", "ca.key", "ca-signer.crt", "apiserver.key", "../admin.conf"];
    expect(changed.map((file) => machine.content(`${pki}/${file}`))).toEqual([
      pem("second", "first"),
      "second\n",
      pem("second"),
      "renewed\n",
      expect.stringContaining("renewed"),
    ]);
    expect(run(machine, "keys_undo")).toMatchObject({ status: 0, stderr: "", restarted: true });
    expect(kubernetesFiles(machine)).toEqual(before);
  });

  test("leaves the manifests to the rollback of the static pods, which stops each pod first", () => {
    const machine = rotatingNode();
    const lines = 'keys_apply; rollback_replace "$INPUT/wanted/etcd.yaml" "$MANIFESTS/etcd.yaml"; keys_undo';
    expect(run(machine, lines).status).toBe(0);
    expect(machine.content("/etc/kubernetes/manifests/etcd.yaml")).toBe("new\n");
  });

  test("does nothing if the update has not replaced the CAs", () => {
    const machine = rotatingNode();
    const lines = 'rollback_replace "$INPUT/keys/ca.key" "$PKI/apiserver.key"; keys_undo';
    expect(run(machine, lines)).toMatchObject({ status: 0, restarted: false });
    expect(machine.content(`${pki}/apiserver.key`)).toBe("second\n");
  });

  test("runs at the start of the next update only if the keys were partly installed", () => {
    const complete = rotatingNode();
    expect(run(complete, "keys_apply; keys_repair").status).toBe(0);
    expect(complete.content(`${pki}/ca.key`)).toBe("second\n");

    const machine = rotatingNode();
    const before = kubernetesFiles(machine);
    machine.note("disk-full", "");
    expect(run(machine, "keys_apply").stderr).toMatch(/^error: kubeadm could not renew .*admin\.conf/m);
    expect(machine.below(state)).toContain("placing-keys");
    expect(run(machine, "keys_repair")).toMatchObject({ status: 0, stderr: "", restarted: true });
    expect(kubernetesFiles(machine)).toEqual(before);
    expect(machine.below(state)).not.toContain("placing-keys");
  });
});
