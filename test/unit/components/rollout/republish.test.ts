import { expect, test } from "vitest";
import { runningMachine, runOn, state } from "../../../support/shell/running-node";

/** Runs the rollout on a node that is up to date, after a restore. Returns whether it uploaded the configuration. */
function uploads(annotation: string, isMarked = true): boolean {
  const kubectl = `[[ $* != *"get configmap kubeadm-config"* ]] || printf '%s\\n' "${annotation}" "kubernetesVersion: v1.37.2"`;
  const machine = runningMachine("control-plane", { kubectl });
  const files = { "pki/ca.crt": "ca\n", "security/encryption.yaml": "" };
  for (const [path, text] of Object.entries(files)) {
    machine.input(path, text);
    machine.write(`/etc/kubernetes/${path}`, text);
  }
  machine.input("kubeadm.yaml", "---\nkubernetesVersion: v1.37.2\n");
  machine.input("software/way", "preinstalled\n");
  machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "");
  machine.write("/var/tmp/empty", "");
  machine.run(["shell/kube/applied-config"], 'applied_save_own; node_fingerprint "$PKI/ca.crt" >"$NODE_MARKER"');
  if (isMarked) runOn(machine, "cli/restore/compare.sh republish");
  const { status, stderr } = runOn(machine, "rollout/control-plane.sh cp-1 kube-system");
  expect(status, stderr).toBe(0);
  expect(machine.below(state)).not.toContain("republish");
  expect(machine.read("calls")).not.toContain("restart");
  return machine.read("calls").includes("kubeadm init phase upload-config");
}

test("after a restore, a node that is up to date replaces the configuration of the backup", () => {
  expect([uploads("older"), uploads("older", false)]).toEqual([true, false]);
});

test("an adopted cluster keeps its own configuration", () => {
  expect(uploads("")).toBe(false);
});
