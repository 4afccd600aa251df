import { describe, expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

/** Runs static_pods_show. The fake API returns the old mirror pod until the script has done the action `trigger`. */
const show = (trigger: string) =>
  shell(
    `mkdir -p "$STATIC_PODS"; echo etcd >"$STATIC_PODS/changed"
     static_pods_logs() { echo /var/log/pods/kube-system_etcd-cp-1_new/etcd; }
     sleep() { SECONDS=$((SECONDS + 1)); echo slept >>"$there/done"; }
     systemctl() { echo "$*" | tee -a "$there/done"; }
     kube() { if grep -q '${trigger}' "$there/done" 2>/dev/null; then echo new; else echo old; fi; }
     static_pods_show cp-1`,
    { libraries: ["rollout/rollout", "rollout/static-pods"], input: { "etcd-data-dir": "/var/lib/etcd\n" } },
  );

test("does not restart a kubelet that updates the mirror pod in time", () => {
  expect(show("slept")).toMatchObject({ status: 0, stdout: "" });
});

test("restarts a kubelet that could not update the mirror pod while its API server was down", () => {
  expect(show("restart kubelet")).toMatchObject({ status: 0, stdout: "restart kubelet\n" });
});

describe("a change to only the etcd manifest", () => {
  const pods = ["etcd", "kube-apiserver", "kube-scheduler"];
  /** Runs bash `lines` on a node where only the etcd manifest has changed, and prints which pods stop and start. */
  const change = (lines: string) =>
    shell(
      `MANIFESTS=$there/manifests ROLLBACK=$there/backup
       mkdir -p "$MANIFESTS" "$ROLLOUT_WANTED"
       for pod in ${pods.join(" ")}; do echo same | tee "$MANIFESTS/$pod.yaml" >"$ROLLOUT_WANTED/$pod.yaml"; done
       echo new >"$ROLLOUT_WANTED/etcd.yaml"
       static_pods_spare_etcd() { :; }
       etcd_release() { :; }
       static_pods_logs() { echo "/pods/kube-system_$1-cp-1_$(cksum <"$MANIFESTS/$1.yaml" | cut -d' ' -f1)/$1"; }
       static_pods_has_ended() { echo "left: $(ls "$MANIFESTS" | paste -sd' ')"; }
       write_atomic() { cp "$1" "$2" && echo "\${2##*/}: $(cat "$1")"; }
       etcd_at() { true; }
       kube_ready_at() { echo "API server of $1 ready"; }
       ${lines}`,
      { libraries: ["rollout/rollout", "rollout/static-pods"], input: { "etcd-data-dir": "/var/lib/etcd\n" } },
    );

  const stopped = ["left: etcd.yaml kube-scheduler.yaml", "left: kube-scheduler.yaml"];

  test("stops the API server before etcd, because its requests would otherwise hang", () => {
    const { status, stdout, stderr } = change("static_pods_apply cp-1 10.0.0.1");
    expect(status, stderr).toBe(0);
    expect(stdout.trimEnd().split("\n")).toEqual([...stopped, "etcd.yaml: new", "kube-apiserver.yaml: same"]);
  });

  test("is rolled back in the same order", () => {
    const { status, stdout, stderr } = change(
      "static_pods_apply cp-1 10.0.0.1 >/dev/null; static_pods_undo cp-1 10.0.0.1",
    );
    expect(status, stderr).toBe(0);
    expect(stdout.trimEnd().split("\n")).toEqual([...stopped, "etcd.yaml: same", "kube-apiserver.yaml: same"]);
  });
});

test.each([
  { kubelet: "has just started", age: 0, failures: 3, requests: 4 },
  { kubelet: "has run for a minute", age: 60, failures: 3, requests: 0 },
  { kubelet: "never reports a probe", age: 0, failures: 99, requests: expect.toSatisfy((n) => n > 4 && n <= 15) },
])("a manifest is kept until the pod's first sync, for at most 15 s: the kubelet $kubelet", (given) => {
  const { status, stdout, stderr } = shell(
    `MANIFESTS=$there/manifests ROLLBACK=$there/backup
     mkdir -p "$MANIFESTS"; touch "$MANIFESTS/kube-apiserver.yaml" "$there/requests"
     systemctl() { echo "$(($(cut -d. -f1 /proc/uptime) - ${given.age}))000000"; }
     sleep() { SECONDS=$((SECONDS + 1)); }
     curl() {
       ls "$MANIFESTS" >>"$there/requests"
       echo 'prober_probe_total{container="coredns",probe_type="Readiness"} 1'
       [ "$(wc -l <"$there/requests")" -le ${given.failures} ] ||
         echo 'prober_probe_total{container="kube-apiserver",probe_type="Readiness"} 1'
     }
     static_pods_end kube-apiserver
     test ! -e "$MANIFESTS/kube-apiserver.yaml"
     wc -l <"$there/requests"`,
    { libraries: ["rollout/rollout", "rollout/static-pods"], input: { "etcd-data-dir": "/var/lib/etcd\n" } },
  );
  expect(status, stderr).toBe(0);
  expect(Number(stdout)).toEqual(given.requests);
});
