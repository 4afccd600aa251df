import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

// The status is "TOTAL|UPDATED|AVAILABLE" of a Deployment with two replicas.
test.each([
  [true, "one replica was broken before", "1", "2|2|1"],
  [false, "the change breaks one replica", "2", "2|2|1"],
  [false, "only an old replica works", "1", "3|2|1"],
  [false, "no replica works any more", "1", "2|2|"],
])("the wait for CoreDNS succeeds: %s, if %s", (succeeds, _, before, status) => {
  const kubectl = `[[ $* == *" get deployment/coredns "* ]] && echo '2|2|2|${status}'`;
  const run = shell(`sleep() { SECONDS=300; }; dns_await_replicas ${before}`, {
    libraries: ["shell/kube/dns"],
    programs: { kubectl },
  });
  expect(run.status === 0, run.stderr).toBe(succeeds);
});
