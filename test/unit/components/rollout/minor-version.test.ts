import { describe, expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

const pods = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** Runs `lines` on a control-plane node whose kubelet gets a new minor version. Returns the events in order. */
function change(lines: string) {
  const { stdout, ...ended } = shell(
    `MANIFESTS=$there/manifests ROLLBACK=$there/backup
     mkdir -p "$MANIFESTS" "$ROLLOUT_WANTED"
     for pod in ${pods.join(" ")}; do echo old >"$MANIFESTS/$pod.yaml"; echo new >"$ROLLOUT_WANTED/$pod.yaml"; done
     NODE_ETCD_DATA=/var/lib/etcd
     static_pods_spare_etcd() { echo "etcd lock"; }
     static_pods_logs() { echo "/var/log/pods/kube-system_$1-cp-1_hash/$1"; }
     static_pods_has_ended() { true; }
     static_pods_await() { echo "$1 is $(cat "$MANIFESTS/$1.yaml")"; }
     static_pods_is_healthy() { echo "$1 is $(cat "$MANIFESTS/$1.yaml")" >>"$there/healthy"; }
     runtime_start() { echo "kubelet with $(ls "$MANIFESTS" | wc -l) manifests"; }
     runtime_undo() { echo "old kubelet with $(ls "$MANIFESTS" | wc -l) manifests"; }
     for function in runtime_install kubelet_place kubelet_await kubelet_undo; do eval "$function() { :; }"; done
     software_is_replaced() { false; }
     ${lines}
     cat "$MANIFESTS"/*`,
    {
      libraries: ["rollout/rollout", "rollout/minor-version"],
      input: { "software/way": "preinstalled\n", "kubeadm.yaml": "", "etcd-data-dir": "/var/lib/etcd\n" },
    },
  );
  return { ...ended, events: stdout.trimEnd().split("\n") };
}

describe("the upgrade of a kubelet to a new minor version", () => {
  test("starts the kubelet under the etcd lock with no static pods, then starts each pod with its new manifest", () => {
    const { status, stderr, events } = change("minor_version_apply cp-1 10.0.0.1");
    expect(status, stderr).toBe(0);
    expect(events).toEqual([
      "etcd lock",
      "kubelet with 0 manifests",
      ...pods.map((pod) => `${pod} is new`),
      ...pods.map(() => "new"),
    ]);
  });

  test.each([
    ["fails", "exit 1"],
    ["loses its SSH connection", 'kill -PIPE "$BASHPID"; sleep 5'],
    ["times out", 'kill -TERM "$BASHPID"; sleep 5'],
  ])("restores the previous manifests if the step %s", (_, end) => {
    const { status, stderr, events } = change(`runtime_start() { ${end}; }; attempt minor_version_apply cp-1 10.0.0.1
      [ "$attempted" != 0 ]`);
    expect(status, stderr).toBe(0);
    expect(events).toEqual(["etcd lock", ...pods.map(() => "old")]);
  });

  test("stops no pod if the installation fails", () => {
    const { status, stderr, events } = change(`runtime_install() { fail "disk full"; }
      attempt minor_version_apply cp-1 10.0.0.1; minor_version_undo cp-1 10.0.0.1`);
    expect(status, stderr).toBe(0);
    expect(events).toEqual(["old kubelet with 4 manifests", ...pods.map(() => "old")]);
  });

  test("is rolled back by starting the old kubelet before the previous pods", () => {
    const { status, stderr, events } = change(
      "minor_version_apply cp-1 10.0.0.1 >/dev/null; minor_version_undo cp-1 10.0.0.1",
    );
    expect(status, stderr).toBe(0);
    expect(events).toEqual(["old kubelet with 0 manifests", ...pods.map(() => "old")]);
  });

  test("takes the etcd lock again before a rollback stops a healthy member", () => {
    const { events } = change(`minor_version_apply cp-1 10.0.0.1 >/dev/null; etcd_is_healthy() { true; }
      minor_version_undo cp-1 10.0.0.1`);
    expect(events.slice(0, 2)).toEqual(["etcd lock", "old kubelet with 0 manifests"]);
  });
});
