import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

test("CoreDNS restarts only after kube-proxy is ready again, so that the Service follows the new pods", () => {
  const prelude = `load shell/kube/trust shell/kube/addons
    for name in trust_publish trust_stamp trust_is_mounted; do eval "$name() { :; }"; done
    explain_rejected_pods() { false; }
    addons_await() { echo "ready $4" >>"$STATE/calls"; }`;
  const kubectl = `case $* in
      *"get daemonset/"*) echo 3 ;;
      *"rollout restart"*) echo "restart $6" >>$there/state/calls ;;
    esac`;
  const run = { args: ["trust"], prelude, programs: { kubectl }, files: { "state/calls": "" } };
  const { status, stderr, read } = runStep("rotation/finish.sh", run);
  expect(status, stderr).toBe(0);
  expect(read("state/calls").match(/.+/g)).toEqual(
    ["kube-proxy", "coredns-local", "flannel"].flatMap((name) => [`restart daemonset/${name}`, `ready ${name}`]),
  );
});
