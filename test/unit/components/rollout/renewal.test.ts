import { expect, test } from "vitest";
import { newAuthority } from "../../../support/authority";
import { runningMachine, runOn, state, unfinished } from "../../../support/shell/running-node";

const file = "/etc/kubernetes/pki/apiserver";
const timer = (machine) => runOn(machine, "rollout/renewal/timer.sh");
const installed = (machine, folder = "") => machine.read(`root${folder}${file}.crt`);

/** Writes a one-year certificate that expires in `days`, and its key. */
async function place(machine, days: number, folder = "") {
  const { certificate, privateKey } = await newAuthority({ from: days - 365, days });
  machine.write(`${folder}${file}.crt`, certificate);
  machine.write(`${folder}${file}.key`, privateKey);
  return certificate;
}

/** kubeadm copies the names of the current certificate, so the fake saves that certificate as `renewed-from`. */
async function node(days: number, programs = {}) {
  const kubeadm = `[ "$1" != certs ] || { cd $there/root; cp .${file}.crt ../renewed-from; cp new${file}.* etc/kubernetes/pki; }`;
  const machine = runningMachine("control-plane", { kubeadm, ...programs });
  machine.write("/etc/kubernetes/pki/ca.key", "");
  machine.write("/etc/kubernetes/manifests/etcd.yaml", "    - --data-dir=/data\n");
  machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "");
  return { machine, old: await place(machine, days), renewed: await place(machine, 364, "/new") };
}

test.each([
  [200, false],
  [100, true],
])("a certificate with %i days left is renewed under the lock: %s", async (days, due) => {
  const { machine, old, renewed } = await node(days);
  expect(timer(machine).status).toBe(0);
  expect([installed(machine), unfinished(machine)]).toEqual([due ? renewed : old, ""]);
  expect(/ lock .*certs renew/s.test(machine.read("calls"))).toBe(due);
});

test("a certificate that is not yet valid is renewed without etcd", async () => {
  const { machine, renewed } = await node(730, { etcdctl: "exit 1", kubectl: "exit 1" });
  const serving = "/var/lib/kubelet/pki/kubelet-server-current.pem";
  machine.write(serving, installed(machine));
  expect([timer(machine).status, installed(machine)]).toEqual([0, renewed]);
  expect(machine.read(`root${serving}`)).toBe("");
});

test("a certificate from a clock that is a few minutes ahead is not renewed", async () => {
  const { machine, old } = await node(365 + 5 / 1440);
  expect([timer(machine).status, installed(machine)]).toEqual([0, old]);
});

test("a kubelet certificate that is not yet valid is replaced", async () => {
  const { certificate } = await newAuthority({ days: 365 });
  const identity = `echo '    client-certificate-data: ${btoa(certificate)}'`;
  const { machine } = await node(360, { kubeadm: `[ "$1" != kubeconfig ] || ${identity}` });
  const client = "/var/lib/kubelet/pki/kubelet-client-current.pem";
  machine.write(client, (await newAuthority({ from: 365, days: 730 })).certificate);
  const { status, stderr } = timer(machine);
  expect([status, machine.read(`root${client}`)], stderr).toEqual([0, certificate]);
});

test("a failed renewal is rolled back, and does not undo a later certificate", async () => {
  const { machine, old } = await node(100, { curl: "[ ! -e $there/renewed-from ]" });
  expect(timer(machine).stderr).toContain("the previous certificates were restored");
  expect([installed(machine), unfinished(machine)]).toEqual([old, ""]);
  const later = await place(machine, 360);
  timer(machine);
  expect(installed(machine)).toBe(later);
});

test("a scheduler that was already broken does not block the renewal", async () => {
  const { machine, renewed } = await node(100, { curl: "[[ $* != *10259* ]]" });
  expect([timer(machine).status, installed(machine)]).toEqual([0, renewed]);
});

test.each([true, false])("a resumed renewal uses its copy only if the certificate is damaged: %s", async (damaged) => {
  const { machine, old, renewed } = await node(360);
  const copy = await place(machine, 100, `${state}/renewing${machine.root}`);
  if (damaged) machine.write(`${file}.key`, machine.read(`root/new${file}.key`));
  expect(timer(machine).status).toBe(0);
  expect([machine.read("renewed-from"), installed(machine)]).toEqual([damaged ? copy : old, renewed]);
});

test("the timer does not repeat a renewal that has finished while it waited for the lock", async () => {
  const { machine, old } = await node(360, { flock: `rm -rf $there/root${state}/renewing` });
  await place(machine, 100, `${state}/renewing${machine.root}`);
  expect([timer(machine).status, installed(machine)]).toEqual([0, old]);
});

test.each([10, -1])("with %i days left, a renewal overtakes a rollout, whose rollback cannot undo it", async (days) => {
  const { machine, renewed } = await node(days);
  const copies = `${state}/backup${machine.root}`;
  await place(machine, days, copies);
  expect(timer(machine).status).toBe(0);
  expect([installed(machine), installed(machine, copies), unfinished(machine)]).toEqual([renewed, renewed, "rollout"]);
});

test.each([
  [true, 1],
  [false, 0],
])("with serverTLSBootstrap: %s, an expired serving certificate gives status %i", async (used, status) => {
  const machine = runningMachine("etcd");
  machine.write("/var/lib/kubelet/config.yaml", `serverTLSBootstrap: ${used}\n`);
  machine.write(
    "/var/lib/kubelet/pki/kubelet-server-current.pem",
    (await newAuthority({ from: -9, days: -1 })).certificate,
  );
  expect(runOn(machine, "cli/certs/renew.sh await cp-1").status).toBe(status);
});
