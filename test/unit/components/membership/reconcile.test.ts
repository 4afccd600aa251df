import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { type Taint, TaintEffect } from "../../../../components/machine-spec/worker-pool";
import { allowlistLine, controlPlaneTaint, nodeManifest } from "../../../../components/membership/node";
import { settle } from "../../../support/shell/membership";
import { runStep } from "../../../support/shell/run-step";

const gpu: Taint = { key: "gpu", value: "yes", effect: TaintEffect.NoSchedule };
const apply = "apply --server-side --force-conflicts --validate=false --field-manager=kubeadm-ha -f FILES";
const worker = (name: string, rest: { labels?: Record<string, string>; taints?: Taint[] } = {}) => ({
  [`workers/${name}.yaml`]: nodeManifest({ node: { name, address: "" }, pool: "general", taints: [], ...rest }),
});
const controlPlane = (name: string, taints: Taint[]) => ({
  [`control-planes/${name}.yaml`]: nodeManifest({ node: { name, address: "", zone: "a" }, taints }),
});

test("reports a listed control-plane node that has no Node, unless its API server is ready", () => {
  const listed = (name: string) => controlPlane(name, []);
  const { status, stderr, changed } = settle({
    found: { "cp-1": { taints: "" } },
    files: { ...listed("cp-1"), ...listed("cp-2"), ...listed("cp-3") },
    curl: "[[ $* != *10.0.0.13* ]]",
    kubectl: `if [[ $words == *" get configmap kubeadm-ha-nodes "* ]]; then
      printf 'cp-%s 10.0.0.1%s\\n' 1 1 2 2 3 3 && echo -- && exit
    fi`,
  });
  expect({ status, changed }).toEqual({ status: 1, changed: [apply] });
  expect(stderr).toMatch(/^error: .*not in the cluster: cp-3$/m);
  expect(stderr).toContain("to do: run 'kubeadm-ha repair --rerun join cp-3 --yes'");
});

test("reports a partly removed control-plane node whose API server is down, and leaves it cordoned", () => {
  const files = { ...controlPlane("cp-1", []), ...controlPlane("cp-2", []) };
  const found = { "cp-1": { taints: "", leaving: true }, "cp-2": { taints: "", leaving: true } };
  const { status, stderr, changed } = settle({
    found,
    files,
    curl: "[[ $* != *10.0.0.12* ]]",
    kubectl: `if [[ $words == *" get configmap kubeadm-ha-nodes "* ]]; then
      printf 'cp-%s 10.0.0.1%s\\n' 1 1 2 2 && echo -- && exit
    fi`,
  });
  expect({ status, changed }).toEqual({
    status: 1,
    changed: ["uncordon cp-1", "annotate node cp-1 kubeadm-ha/leaving-", apply],
  });
  expect(stderr).toMatch(/^error: .*not in the cluster: cp-2$/m);
});

describe("reconciling labels and taints", () => {
  test("removes managed labels and taints that are no longer configured, and keeps all others", () => {
    const { status, changed, applied } = settle({
      found: {
        "w-1": {
          taints: "batch=:NoExecute,gpu=no:NoSchedule",
          labels: "disk,kubeadm-ha/pool,old.example.com/x",
          there: ["batch=:NoExecute", "gpu=no:NoSchedule", "mine=:NoSchedule"],
        },
      },
      files: worker("w-1", { labels: { disk: "ssd", rack: "7" }, taints: [gpu] }),
      workers: "w-1",
      inPools: "w-1",
    });
    expect({ status, changed }).toEqual({
      status: 0,
      changed: [
        "taint node w-1 --overwrite gpu=yes:NoSchedule",
        "taint node w-1 batch:NoExecute-",
        "label node w-1 old.example.com/x-",
        apply,
      ],
    });
    const [node] = Object.values(worker("w-1", { labels: { disk: "ssd", rack: "7" }, taints: [gpu] }));
    expect(applied).toContain(node);
    // The next update reads this ConfigMap to find out which taints and labels kubeadm-ha manages.
    const { data } = parse(applied.replace(node, ""));
    expect(data).toEqual({ nodes: "w-1|gpu=yes:NoSchedule|disk,kubeadm-ha/pool,rack\n" });
  });

  test("only applies a Node that is up to date, and prints a note for a missing Node", () => {
    const there = ["gpu=yes:NoSchedule", "node.kubernetes.io/unreachable=:NoExecute"];
    const { status, stderr, changed } = settle({
      found: { "w-1": { taints: "gpu=yes:NoSchedule", labels: "kubeadm-ha/pool", there } },
      files: { ...worker("w-1", { taints: [gpu] }), ...worker("w-2") },
      workers: "w-1,w-2",
      inPools: "w-1",
    });
    expect({ status, changed }).toEqual({ status: 0, changed: [apply] });
    expect(stderr).toMatch(/^reconciling .*\nnote: .*Node w-2 does not exist.*repair w-2 --yes.*\n$/);
  });

  test("removes kubeadm's taint from a schedulable control-plane node, but not if a user added it later", () => {
    const there = ["node-role.kubernetes.io/control-plane=:NoSchedule"];
    const files = controlPlane("cp-1", []);
    expect(settle({ found: { "cp-1": { there } }, files }).changed).toEqual([
      "taint node cp-1 node-role.kubernetes.io/control-plane:NoSchedule-",
      apply,
    ]);
    expect(settle({ found: { "cp-1": { taints: "", there } }, files }).changed).toEqual([apply]);
    expect(
      settle({ found: { "cp-1": { taints: "" } }, files: controlPlane("cp-1", [controlPlaneTaint]) }).changed,
    ).toEqual([
      "label node cp-1 --overwrite node.kubernetes.io/exclude-from-external-load-balancers=",
      "taint node cp-1 --overwrite node-role.kubernetes.io/control-plane=:NoSchedule",
      apply,
    ]);
  });

  test("removes no label from a Node of an earlier version, which has no record of managed labels", () => {
    const { changed } = settle({
      found: { "w-1": { taints: "" } },
      files: worker("w-1"),
      workers: "w-1",
      inPools: "w-1",
    });
    expect(changed).toEqual([apply]);
  });

  test("does not treat the dots in a node name as wildcards", () => {
    const there = ["gpu=yes:NoSchedule"];
    const { status, stderr, changed } = settle({
      found: { "w-1xexample": { taints: "", id: "" }, "w-2.example": { taints: "gpu=yes:NoSchedule", there, id: "b" } },
      files: { ...worker("w-1.example"), ...worker("w-2.example", { taints: [gpu] }) },
      ids: "w-1.example aws:///a\nw-2.example b\n",
      workers: "w-1.example,w-2.example",
      inPools: "w-2.example",
    });
    expect({ status, changed }).toEqual({ status: 0, changed: [apply] });
    expect(stderr).toContain("Node w-1.example does not exist");
  });

  test("uncordons a node that is listed again before its removal has finished", () => {
    const { changed } = settle({
      found: { "w-1": { taints: "", labels: "kubeadm-ha/pool", leaving: true } },
      files: worker("w-1"),
      workers: "w-1",
      inPools: "w-1",
    });
    expect(changed).toEqual(["uncordon w-1", "annotate node w-1 kubeadm-ha/leaving-", apply]);
  });

  test.each([
    ["set", [], [gpu]],
    ["removed", ["gpu=yes:NoSchedule"], []],
  ])("retries if a taint cannot be %s, and fails at the deadline", (_, there, taints) => {
    const found = { "w-1": { taints: "gpu=yes:NoSchedule", labels: "kubeadm-ha/pool", there } };
    const run = { found, files: worker("w-1", { taints }), workers: "w-1", inPools: "w-1" };
    const once =
      'case $words in taint*) [ -e $there/tried ] || { touch $there/tried; echo "timed out" >&2; exit 1; } ;; esac';
    const again = settle({ ...run, kubectl: once });
    expect(again.status).toBe(0);
    expect(again.changed).toHaveLength(3);
    expect(again.changed[2]).toBe(apply);
    const never = settle({
      ...run,
      kubectl: 'case $words in taint*) echo "timed out" >&2; exit 1 ;; esac',
      deadline: 2,
    });
    expect(never.status).toBe(1);
    expect(never.stderr).toContain("last seen: timed out");
    expect(never.changed).not.toContain(apply);
  });
});

describe("reconciling provider IDs", () => {
  const run = {
    found: { "w-1": {}, "w-2": { id: "cloud://two" }, "w-3": { id: "cloud://three" } },
    files: { ...worker("w-1"), ...worker("w-2") },
    workers: "w-1,w-2,w-3",
  };

  test("sets the provider ID of a Node that has none", () => {
    const { status, changed } = settle({ ...run, ids: "w-1 cloud://one\nw-2 cloud://two\nw-9 cloud://nine\n" });
    expect(status).toBe(0);
    expect(changed.filter((line) => line !== apply)).toEqual([
      'patch node w-1 --patch {"spec":{"providerID":"cloud://one"}}',
    ]);
  });

  test("refuses a different provider ID before anything is changed", () => {
    const ids = "w-1 cloud://one\nw-2 cloud://other\nw-3 cloud://same\n";
    const { status, changed, stderr } = settle({ ...run, ids });
    expect({ status, changed }).toEqual({ status: 1, changed: [] });
    expect(stderr).toMatch(/^reconciling .*\nerror: .*provider ID .*differs.*\n {2}expected: .*\n {2}to do: .*\n$/);
    expect(stderr).toContain(
      ": w-2 has cloud://two (configured: cloud://other); w-3 has cloud://three (configured: cloud://same)\n",
    );
    expect(stderr).toMatch(/to do: .*providerId.*--provider-id .*\/var\/lib\/kubelet\/kubeadm-flags\.env.*reboot/);
  });
});

test.each([
  ["membership/reconcile.sh", ["", "1"]],
  ["membership/write-allowlist.sh", ["cp-1"]],
  ["membership/read-allowlist.sh", []],
  ["network/apply.sh", ["flannel", "10.244.0.0/16"]],
  ["rollout/rewrite-secrets.sh", ["identity"]],
])("%s runs no kubectl and prints nothing on a machine that is now in a different cluster", (script, args) => {
  const { status, stdout, read } = runStep(script, {
    args,
    files: { "pki/ca.crt": "another CA\n" },
    programs: { kubectl: 'echo "$*" >>$there/calls; echo cp-1' },
  });
  expect({ status, stdout, calls: read("calls") }).toEqual({ status: 75, stdout: "", calls: "" });
});

test("a machine that cannot reach a ready API server passes the step to the next machine", () => {
  expect(settle({ answers: false })).toMatchObject({
    status: 75,
    stderr: expect.stringMatching(/^.*API readiness check failed.*\n$/),
    changed: [],
  });
});

describe("the allowlist for kubelet serving certificates", () => {
  test("has one line per machine, without duplicate addresses or empty names", () => {
    expect(allowlistLine("cp-1", ["192.0.2.11", "10.0.0.11"], [])).toBe("cp-1 192.0.2.11 10.0.0.11\n");
    expect(allowlistLine("cp-1", ["10.0.0.11", "10.0.0.11"], ["", "a.internal"])).toBe(
      "cp-1 10.0.0.11 DNS:a.internal\n",
    );
  });

  test("is written to the ConfigMap that approve.sh reads, with a retry after a failure", () => {
    const { status, stderr, read } = runStep("membership/write-allowlist.sh", {
      args: ["cp-1,cp-2"],
      input: { nodes: "cp-1 10.0.0.11\n" },
      programs: {
        kubectl: `case "\${*:4}" in
  *" get configmap kubeadm-ha-nodes "*) ;;
  *" create configmap kubeadm-ha-nodes --from-file="*)
    for word; do case $word in --from-file=*/nodes) cat "\${word#*=}" ;; esac; done ;;
  "apply --server-side --force-conflicts "*) cat >$there/last; grep -q ^kind: $there/last || cp $there/last $there/applied
    [ -e $there/once ] || { touch $there/once; exit 1; } ;;
  "delete validatingadmissionpolicy"*) ;;
  *) exit 1 ;;
esac`,
      },
    });
    expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringMatching(/^.*allowlist: cp-1, cp-2\n$/) });
    expect(read("applied")).toBe("cp-1 10.0.0.11\n");
  });
});

test("control-plane nodes serve LoadBalancer Services only while they are schedulable", () => {
  const label = "node.kubernetes.io/exclude-from-external-load-balancers";
  const changes = (taints, files) =>
    settle({ found: { "cp-1": { taints } }, files }).changed.filter((line) => line.includes(label));
  const tainted = controlPlane("cp-1", [controlPlaneTaint]);
  expect(changes("", { ...controlPlane("cp-1", []), schedulable: "" })).toEqual([
    expect.stringMatching(`${label}= ${label}-$`),
  ]);
  expect(changes("", tainted)).toEqual([`label node cp-1 --overwrite ${label}=`]);
  expect(changes(`${controlPlaneTaint.key}=:NoSchedule`, tainted)).toEqual([]);
});
