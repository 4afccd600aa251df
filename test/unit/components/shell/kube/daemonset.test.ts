import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/** The node `dead` is unreachable. Each pod is "NODE REVISION READY", and the current revision is `new`. */
function result({ desired, misscheduled = 0, maxUnavailable = "1", maxSurge = "0" }, ...pods) {
  const counted = pods.filter((pod) => misscheduled === 0 || !pod.startsWith("dead"));
  const [updated, available] = [" new ", " True"].map((word) => counted.filter((pod) => pod.includes(word)).length);
  const fields = ["uid", "RollingUpdate", 2, 2, desired, updated, available, misscheduled, maxUnavailable, maxSurge];
  const kubectl = `case $* in
    *" daemonset/"*) echo '${fields.join("|")}|{"app":"a"}' ;;
    *" nodes "*) printf '%s\\n' 'n1 True' 'n2 True' 'dead Unknown' ;;
    *" controllerrevisions -l app=a "*) printf '%s\\n' 'uid old' 'uid new' 'other newest' ;;
    *" pods -l app=a "*) printf '%s\\n' 'other dead old False' ${pods.map((pod) => `'uid ${pod}'`).join(" ")} ;;
  esac`;
  const { status, stdout } = shell("daemonset_await 2 it ns a", {
    libraries: ["shell/kube/daemonset"],
    programs: { kubectl },
  });
  return status !== 0 ? "waits" : stdout.includes("warning: ") ? "warns" : "ready";
}

test.each([
  ["ready", "all pods are updated", { desired: 2 }, ["n1 new True", "n2 new True"]],
  ["waits", "its only pod crashes while a different node is unreachable", { desired: 1 }, ["n1 new False"]],
  ["waits", "a pod is outdated while a different node is unreachable", { desired: 2 }, ["n1 new True", "n2 old True"]],
  ["waits", "a working node has no pod", { desired: 3 }, ["n1 new True", "dead new False"]],
  ["waits", "a new pod crashes", { desired: 3 }, ["n1 new False", "n2 old True", "dead old False"]],
  [
    "ready",
    "only the unreachable node lacks the update",
    { desired: 3 },
    ["n1 new True", "n2 new True", "dead old False"],
  ],
  ["waits", "the unreachable node is not desired", { desired: 2, misscheduled: 1 }, ["n1 new True", "dead old False"]],
  [
    "warns",
    "the unreachable node blocks the rollout",
    { desired: 3 },
    ["n1 old True", "n2 old True", "dead old Terminating"],
  ],
  ...[{ maxUnavailable: "50%" }, { maxUnavailable: "0", maxSurge: "10%" }].map((strategy) => [
    "waits",
    `the rollout can continue with ${JSON.stringify(strategy)}`,
    { desired: 3, ...strategy },
    ["n1 new True", "n2 old True", "dead old False"],
  ]),
])("%s if %s", (expected, _, daemonSet, pods) => {
  expect(result(daemonSet, ...pods)).toBe(expected);
});
