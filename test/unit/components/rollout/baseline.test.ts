import { expect, test } from "vitest";
import { driftIn } from "../../../../cli/lib/health/drift";
import { shell } from "../../../support/shell/shell";

/** Records a baseline with one manifest and two held packages, runs `change`, and returns the drift. */
function driftAfter(change) {
  const { status, stdout, stderr, there } = shell(
    `BASELINE_GROUPS=(runtime static_pods) MANIFESTS=$INPUT
    touch $STATE/{started,own-containerd}
    baseline_complete
    cd $INPUT; ${change}
    baseline_drift | sed 's/^/drift /'`,
    {
      libraries: ["shell/host/baseline"],
      input: { "etcd.yaml": "applied", packages: "hold kubelet\nhold kubeadm\ninstall containerd\n" },
      programs: { "dpkg-query": "cat $there/input/packages" },
    },
  );
  expect(status, stderr).toBe(0);
  return driftIn(stdout.replaceAll(`${there}/input/`, "")).map(({ kind, name }) => `${kind} ${name}`);
}

test.each([
  ["an added file", "echo mine >other.yaml", []],
  ["an edited file", "echo edited >etcd.yaml", ["file etcd.yaml"]],
  ["a deleted file", "rm etcd.yaml", ["file etcd.yaml"]],
  ["released package holds", "sed -i s/hold/install/ packages", ["hold kubelet", "hold kubeadm"]],
  ["an applied update", "echo new >etcd.yaml; baseline_record static_pods", []],
  [
    "an edit before an unrelated update",
    "echo edited >etcd.yaml; baseline_record runtime; baseline_complete",
    ["file etcd.yaml"],
  ],
  ["an interrupted repair", "install -D etcd.yaml $BASELINE_REPAIRING/static_pods$INPUT/etcd.yaml", ["file etcd.yaml"]],
])("the drift after %s", (_, change, expected) => {
  expect(driftAfter(change)).toEqual(expected);
});
