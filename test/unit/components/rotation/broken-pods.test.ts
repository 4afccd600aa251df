import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

/**
 * One DaemonSet on three Ready nodes. The file `state/pods` has "NODE REVISION READY", and the current revision is
 * `new`. New pods fail on the nodes that match `failing`. Like Kubernetes, the controller replaces unready pods first.
 * Without a surge, it stops while a pod is unready.
 */
function kubectl(name: string, failing: string): string {
  const surges = name === "coredns-local";
  return `pods=$there/state/pods
  replace() { local ready=True; [[ $1 != @(${failing}) ]] || ready=False; sed -i "s/^$1 .*/$1 new $ready/" $pods; }
  counts="3|$(grep -c new $pods)|$(grep -c True $pods)"
  case $* in
    *"get daemonset/${name} "*numberReady*) grep -c True $pods ;;
    *"get daemonset/${name} "*updateStrategy*) echo "uid|RollingUpdate|2|2|$counts|0|${surges ? "0|10%" : "1|0"}|{}" ;;
    *"get daemonset/${name} "*) echo "uid|$counts|{}" ;;
    *"rollout restart"*)
      sed -i s/new/old/ $pods
      for node in $(awk '/False/ { print $1 }' $pods); do replace $node; done
      for node in $(awk '/old/ { print $1 }' $pods); do ${surges ? "" : "grep -q False $pods ||"} replace $node; done ;;
    *"delete pod "*) [[ $* =~ pod-(n.) ]] && replace \${BASH_REMATCH[1]} ;;
    *"get nodes "*) printf 'n%s True\\n' 1 2 3 ;;
    *"get controllerrevisions "*) echo uid new ;;
    *"get pods "*controller-revision-hash*) awk '{ print "uid", $0, "pod-" $1 }' $pods ;;
  esac`;
}

function finish(name: string, failing: string, files: Record<string, string>) {
  const { status, stdout, stderr, read } = runStep("rotation/finish.sh", {
    args: ["trust"],
    prelude: "MANIFESTS=$STATE; sleep() { SECONDS=$((SECONDS + 100)); }",
    programs: { kubectl: kubectl(name, failing) },
    files: { ...files, "state/kube-controller-manager.yaml": "    - --root-ca-file=/dev/null\n" },
    deadline: 900,
  });
  return { status, stdout, stderr, read, pods: read("state/pods") };
}

const oneBroken = { "state/pods": "n1 new True\nn2 new False\nn3 new True\n" };

test.each(["coredns-local", "kube-proxy", "flannel"])("a broken %s pod does not block a phase", (name) => {
  const { status, stdout, stderr, pods } = finish(name, "n2", oneBroken);
  expect(status, stderr).toBe(0);
  expect(pods).toBe(oneBroken["state/pods"]);
  expect(stdout.match(/warning.*/g)).toEqual([expect.stringMatching(/not ready before.*: n2$/)]);
});

test("a restart that breaks the pods stops at the first pod, and a retry breaks no other pod", () => {
  const record = "state/broken-pods.kube-system.kube-proxy";
  const first = finish("kube-proxy", "n*", oneBroken);
  const retry = finish("kube-proxy", "n*", { "state/pods": first.pods, [record]: first.read(record) });
  for (const { status, stderr, pods } of [first, retry]) {
    expect(status).toBe(1);
    expect(stderr).toContain("for kube-proxy to restart");
    expect(pods.match(/old True/g)).toHaveLength(1);
  }
});
