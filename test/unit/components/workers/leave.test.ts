import { describe, expect, test } from "vitest";
import { type Around, Leaver } from "../../../support/shell/leaver";

const script = "workers/leave.sh";
const pods = ["1 default web-1", "4 default bare"];
const podsThere = pods.map((line) => `${line}\n`).join("");
const api = "[https://api.example.com:6443]";

/** A stand-in for kubectl. Evicted pods disappear, except the pod that the file `budget` protects. */
const kubectl = `case $* in
  *" get pods "*) cat $there/pods; exit ;;
  *" create --raw "*) namespace=$(cut -d/ -f5 <<<"$6") name=$(cut -d/ -f7 <<<"$6")
    [ "$namespace/$name" != "$(cat $there/budget)" ] || { echo "blocked by a budget" >&2; exit 1; }
    sed -i "/ $namespace $name$/d" $there/pods; cat >>$there/evictions; echo >>$there/evictions; exit ;;
  *" get node "*dissolving*) cat $there/teardown; exit ;;
esac`;

function worker(around: Around = {}, change: (leaver: Leaver) => void = () => {}) {
  const programs = { kubectl, ...around.programs };
  const leaver = new Leaver({ nodes: { "w-1": "10.0.0.21" }, own: "w-1", ...around, programs }).controlPlane();
  for (const path of ["admin.conf", "super-admin.conf", "manifests"]) leaver.machine.remove(`/etc/kubernetes/${path}`);
  leaver.machine.note("manifests", "\n");
  for (const [name, text] of Object.entries({ pods: podsThere, budget: "", teardown: "" }))
    leaver.machine.note(name, text);
  change(leaver);
  return leaver;
}

const leave = (leaver: Leaver, { mode = "keep", deadline = 30 } = {}) => leaver.run(script, ["w-1", mode], deadline);
const now = () => `${Math.floor(Date.now() / 1000)}`;

describe("the removal of a worker", () => {
  test("evicts the pods with the kubelet's credentials", () => {
    const leaver = worker();
    const { status, stderr, events } = leave(leaver);
    expect({ status, events }, stderr).toEqual({
      status: 0,
      events: [`annotate node w-1 --overwrite kubeadm-ha/leaving=true ${api}`, `cordon w-1 ${api}`],
    });
    const evicted = leaver.machine.read("evictions").split("\n").filter(Boolean);
    expect(evicted.map((text) => JSON.parse(text))).toEqual(
      ["web-1", "bare"].map((name) => ({
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { namespace: "default", name },
      })),
    );
    expect(leaver.machine.read("pods")).toBe("");
    const asked = leaver.machine.read("calls").split("\n");
    expect(asked.filter((line) => /^kubectl(?!.*\/etc\/kubernetes\/kubelet\.conf )/.test(line))).toEqual([]);
  });

  test("stops the kubelet of a machine that Pulumi deletes later", () => {
    const leaver = worker();
    expect(leave(leaver)).toMatchObject({ status: 0 });
    expect(leaver.machine.read("calls")).toContain("systemctl stop kubelet");
  });

  test("does not wait for a pod that is recreated on the node despite the cordon", () => {
    const again = kubectl.replace("; cat >>$there/evictions", "; echo ' 5 default bare' >>$there/pods$&");
    const leaver = worker({ programs: { kubectl: again } });
    expect(leave(leaver)).toMatchObject({ status: 0 });
    expect(leaver.machine.read("pods")).toContain(" 5 default bare\n");
  });

  test("leaves the machine unchanged if it is now a control-plane node", () => {
    const leaver = worker({}, ({ machine }) => machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "Pod\n"));
    const before = leaver.machine.files();
    const { status, stderr, events } = leave(leaver, { mode: "reset" });
    expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
    expect(stderr).toMatch(/now a control-plane node.*unchanged\n$/);
    expect(leaver.machine.files()).toEqual(before);
  });

  test("does not reset the machine while a disruption budget blocks an eviction, and lists the remaining pods", () => {
    const leaver = worker({}, ({ machine }) => machine.note("budget", "default/bare"));
    const before = leaver.machine.files();
    const { status, stderr } = leave(leaver, { mode: "reset", deadline: 3 });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: waited \d s .*pods on w-1 .*'kubectl get poddisruptionbudgets --all-namespaces'/s);
    expect(stderr).toMatch(/last seen: blocked by a budget\n.*remaining on w-1: default\/bare\n/);
    expect(leaver.machine.files()).toEqual(before);
  });

  test("resets the machine once the pods are evicted", () => {
    const leaver = worker();
    const { status, stderr } = leave(leaver, { mode: "reset" });
    expect(status, stderr).toBe(0);
    expect(leaver.machine.read("pods")).not.toContain("default");
    expect(leaver.machine.files().filter((file) => /kubernetes\/|kubeadm-ha\/member/.test(file))).toEqual([]);
  });
});

describe("the removal of a worker evicts no pods", () => {
  test.each<[string, Around, (leaver: Leaver) => void, RegExp]>([
    ["if reconcile.sh has already deleted the Node", { nodes: {} }, () => {}, /^$/],
    [
      "if the API is unreachable, and prints a note",
      { programs: { kubectl: "exit 1" } },
      () => {},
      /^note: .*API is unreachable.*without evicting .*w-1$/m,
    ],
    ["during a teardown of the cluster", {}, ({ machine }) => machine.note("teardown", now()), /^$/],
    [
      "if the machine is no longer a worker",
      {},
      ({ machine }) => machine.remove("/etc/kubernetes/kubelet.conf"),
      /no longer a worker/,
    ],
  ])("%s", (_, around, change, message) => {
    const leaver = worker(around, change);
    const { status, stderr, events } = leave(leaver);
    expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
    expect(stderr).toMatch(message);
    expect(leaver.machine.read("evictions")).toBe("");
  });
});

test.each<[string, Around, (leaver: Leaver) => void]>([
  [
    "is now a worker of a different cluster",
    {},
    ({ machine }) => machine.write("/etc/kubernetes/pki/ca.crt", "another CA\n"),
  ],
  ["is now a worker with a different name", { own: "w-9" }, () => {}],
  [
    "has started to join a different cluster",
    { own: "" },
    ({ machine }) => {
      machine.write("/etc/kubernetes/pki/ca.crt", "another CA\n");
      machine.remove("/etc/kubernetes/kubelet.conf");
    },
  ],
])("the removal of a worker leaves the machine unchanged if it %s", (_, around, change) => {
  const leaver = worker(around, change);
  const before = leaver.machine.files();
  const { status, stderr, events } = leave(leaver, { mode: "reset" });
  expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
  expect(stderr).toContain("leaving it unchanged");
  expect(leaver.machine.files()).toEqual(before);
  expect(leaver.machine.read("calls")).not.toMatch(/^(kubectl|systemctl)/m);
});
