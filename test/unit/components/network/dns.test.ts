import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

// test/e2e/availability.test.ts switches a real cluster in both directions.

function place(mode, { replicas = "2", ready = "2", former = "", pods = "3 3", age = "00:05", files = {} } = {}) {
  const kubectl = `case "$*" in
    *--local*) cat ;;
    *" apply "*"-f -") cat >$there/policy ;;
    *"delete validating"*) : >$there/policy ;;
    *" get "*.spec.replicas*) echo -n ${replicas} ;;
    *" get "*.readyReplicas*) echo -n ${ready} ;;
    *" get "*.annotations.*) echo -n ${former} ;;
    *" get "*.spec.template*) echo {} ;;
    *" get "*.numberReady*) echo -n ${pods} ;;
    *" get namespace/"*) echo 2026-01-01T00:00:00Z ;;
    *" get configmap/"*) echo 2026-01-01T${age}:00Z ;;
    *" get events "*) echo "failed calling webhook" ;;
    *" get "*) ;;
    *) grep -oE ' apply |--replicas=.*|rollout|delete daemonset' <<<"$*" | xargs -r echo >>$there/did ;;
  esac`;
  const prelude = "\nsleep() { SECONDS=$((SECONDS + 30)); }\n";
  const result = runStep("network/dns.sh", { args: [mode], programs: { kubectl }, files, prelude });
  expect(result.status, result.stderr).toBe(0);
  return { ...result, did: result.read("did").match(/.+/g) ?? [] };
}

const switched = ["apply", "--replicas=0"];
const adopted = { files: { "state/own-containerd": "" } };

test.each([
  ["a cluster that kubeadm-ha created is switched", "unless-adopted", {}, switched],
  ["an adopted cluster keeps its DNS", "unless-adopted", adopted, []],
  ["an adopted cluster with replaced nodes keeps its DNS", "unless-adopted", { age: "09:00" }, []],
  ["an adopted cluster is switched on request", "on", adopted, switched],
  ["a deleted CoreDNS stays deleted", "on", { replicas: "" }, []],
  ["a CoreDNS without replicas stays stopped", "on", { replicas: "0" }, []],
  ["a dead node does not block the switch", "on", { replicas: "5", pods: "2 3" }, switched],
  ["a cluster without a pod network is switched at once", "on", { ready: "", pods: "0 3" }, switched],
  ["an interrupted switch resumes", "on", { former: "2" }, switched],
  [
    "the former replicas are ready before the DaemonSet is deleted",
    "off",
    { replicas: "0", former: "5" },
    ["--replicas=5", "rollout", "delete daemonset"],
  ],
])("%s", (_, mode, cluster, did) => expect(place(mode, cluster).did).toEqual(did));

test("the replicas keep running if a webhook rejects the new pods", () => {
  const { did, stdout, stderr } = place("on", { pods: "0 3" });
  expect(did).toEqual(["apply"]);
  expect(stdout).toContain("warning: the pods of the DaemonSet coredns-local are not ready");
  expect(stderr).toContain("failed calling webhook");
});

test("the policy for the Deployment exists only together with the DaemonSet", () => {
  expect(place("on").read("policy")).toContain("rollout restart daemonset/coredns-local");
  expect(place("off", { former: "2", files: { policy: "old" } }).read("policy")).toBe("");
  expect(place("unless-adopted", adopted).read("policy")).toBe("");
});
