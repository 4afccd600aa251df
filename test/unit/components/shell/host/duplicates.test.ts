import { expect, test } from "vitest";
import { stringify } from "yaml";
import { runningMachine, runOn } from "../../../../support/shell/running-node";

const pod = (name) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { annotations: { name: "etcd" }, labels: { component: "etcd" }, name, namespace: "kube-system" },
  spec: { containers: [{ image: "a", name: "kube-scheduler" }] },
});

function found(files) {
  const machine = runningMachine("control-plane");
  for (const [name, text] of Object.entries({ "kube-scheduler.yaml": stringify(pod("kube-scheduler")), ...files }))
    machine.write(`/etc/kubernetes/manifests/${name}`, text);
  const { stdout } = runOn(machine, "cli/repair/repair.sh show");
  return [...stdout.matchAll(/^duplicate .*manifests\/(.*) also defines the pod (\S+),/gm)].map((each) =>
    each.slice(1),
  );
}

test.each([
  ["kube-scheduler.yaml.bak", stringify(pod("kube-scheduler")), "kube-scheduler"],
  ["etcd copy~", stringify(pod("etcd"), { indent: 4, defaultStringType: "QUOTE_DOUBLE" }), "etcd"],
  ["a.json", JSON.stringify(pod("kube-apiserver"), null, 2), "kube-apiserver"],
  ["b.json", JSON.stringify(pod("kube-controller-manager")), "kube-controller-manager"],
])("finds %s", (name, text, expected) => {
  expect(found({ [name]: text })).toEqual([[name, expected]]);
});

test("ignores other pods, and the files that the kubelet does not read", () => {
  const [copy, other] = [stringify(pod("etcd")), pod("my-scheduler")];
  expect(
    found({ ".etcd.swp": copy, "old/etcd.yaml": copy, "a.yaml": stringify(other), "b.json": JSON.stringify(other) }),
  ).toEqual([]);
});
