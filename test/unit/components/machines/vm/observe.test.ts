import { afterEach, expect, test, vi } from "vitest";
import { hasStandby } from "../../../../../components/machines/vm/observe";
import * as remote from "../../../../../components/remote/run-now";
import { runningMachine, runOn } from "../../../../support/shell/running-node";

afterEach(() => vi.restoreAllMocks());

function observe(curl: string) {
  const machine = runningMachine("control-plane", {
    curl,
    kubectl: "printf '%s\\n' 'w-1 True' 'w-2 Unknown'",
    timeout: '[[ " 10.0.0.1:6443 10.0.0.2:2379 10.0.1.3:10250 " == *" $5:$6 "* ]]',
  });
  machine.write("/etc/kubernetes/admin.conf", "    server: https://10.0.0.10:6443\n");
  machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "    - --advertise-address=10.0.0.1\n");
  const controlPlanes = [1, 2, 3].map((i) => `cp-${i} control-plane 10.0.0.${i}\n`);
  const workers = [1, 2, 3].map((i) => `w-${i} worker 10.0.1.${i}\n`);
  machine.input("machines", [...controlPlanes, ...workers].join(""));
  return runOn(machine, "machines/vm/observe.sh");
}

test("a machine is up while its API server or etcd member runs, or if it is a worker that is Ready or has a kubelet", () => {
  const lines = observe("").stdout.trim().split("\n").sort();
  expect(lines).toEqual(["cp-1 up", "cp-2 up", "cp-3 down", "w-1 up", "w-2 down", "w-3 up"]);
});

test("a node without quorum reports nothing", () => {
  expect(observe("exit 22")).toMatchObject({ status: 22, stdout: "" });
});

test.each([
  ["lb-1", { "lb-1": "succeeded", "lb-2": "succeeded" }, true],
  ["lb-1", { "lb-1": "succeeded", "lb-2": "failed" }, false],
  ["lb-1", { "lb-1": "succeeded", "lb-2": "unreachable" }, false],
  ["lb-1", { "lb-1": "succeeded" }, true],
  ["w-1", { "lb-1": "failed", "lb-2": "failed" }, true],
])("%s may stop with the load balancers %j: %s", async (name, outcomes, mayStop) => {
  vi.spyOn(remote, "runNow").mockImplementation(async (_, ssh) => ({ outcome: outcomes[ssh] }));
  const machines = Object.keys(outcomes).map((each) => ({ name: each, role: "load-balancer", ssh: each }));
  expect(await hasStandby({ machines }, name)).toBe(mayStop);
});
