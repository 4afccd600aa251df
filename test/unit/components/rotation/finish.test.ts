import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

test("CoreDNS restarts only after kube-proxy is ready again, so that the Service follows the new pods", () => {
  const prelude = `MANIFESTS=$STATE; echo "- --root-ca-file=$PKI/ca.crt" >$MANIFESTS/kube-controller-manager.yaml`;
  const kubectl = `case $* in
      *" kube-root-ca.crt "*) cat $there/pki/ca.crt ;;
      *"get daemonset/"*numberReady*) echo 3 ;;
      *"get daemonset/"*observedGeneration*) echo "ready \${7#*/}" >>$there/state/calls; echo 'uid||2|2|3|3|3' ;;
      *"get daemonset/"*) echo 'uid|3|3|3' ;;
      *"rollout restart"*) echo "restart $6" >>$there/state/calls ;;
    esac`;
  const run = { args: ["trust"], prelude, programs: { kubectl }, files: { "state/calls": "" } };
  const { status, stderr, read } = runStep("rotation/finish.sh", run);
  expect(status, stderr).toBe(0);
  expect(read("state/calls").match(/.+/g)).toEqual(
    ["kube-proxy", "coredns-local", "flannel", "kube-router"].flatMap((name) => [
      `restart daemonset/${name}`,
      `ready ${name}`,
    ]),
  );
});
