import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

// The Pulumi state records the worker's join as complete, so a plain `pulumi up` would not repeat the join.
test("the rollout fails on a worker that has not joined, and prints the command that rejoins it", () => {
  const recordCall = 'echo "$0 $*" >>$there/calls';
  const { status, stderr, read } = runStep("rollout/worker.sh", {
    args: ["w-1", "kube-system"],
    input: { "software/way": "preinstalled\n" },
    programs: { kubectl: recordCall, kubeadm: recordCall, systemctl: recordCall },
  });
  expect({ status, calls: read("calls") }, stderr).toEqual({ status: 1, calls: "" });
  expect(stderr).toMatch(/^error: w-1 is not a worker/);
  expect(/to do: .*'(.*)'/.exec(stderr)?.[1]).toBe("kubeadm-ha repair --rerun join w-1 --yes");
});
