import { describe, expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

const pods = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** Gives a control plane the kubelet of another minor version, and says in which order what happens. */
function change(lines: string) {
  const { stdout, ...ended } = shell(
    `MANIFESTS=$there/manifests ROLLBACK=$there/backup
     mkdir -p "$MANIFESTS" "$ROLLOUT_WANTED"
     for pod in ${pods.join(" ")}; do echo old >"$MANIFESTS/$pod.yaml"; echo new >"$ROLLOUT_WANTED/$pod.yaml"; done
     NODE_ETCD_DATA=/var/lib/etcd
     static_pods_spare_etcd() { echo "turn of etcd"; }
     static_pods_logs() { echo "/var/log/pods/kube-system_$1-cp-1_hash/$1"; }
     static_pods_has_ended() { true; }
     static_pods_await() { echo "$1 is $(cat "$MANIFESTS/$1.yaml")"; }
     static_pods_is_healthy() { echo "$1 is $(cat "$MANIFESTS/$1.yaml")" >>"$there/healthy"; }
     runtime_start() { echo "kubelet with $(ls "$MANIFESTS" | wc -l) manifests"; }
     runtime_undo() { echo "kubelet back with $(ls "$MANIFESTS" | wc -l) manifests"; }
     for function in runtime_install kubelet_place kubelet_await kubelet_undo; do eval "$function() { :; }"; done
     software_is_replaced() { false; }
     ${lines}
     cat "$MANIFESTS"/*`,
    {
      libraries: ["rollout/rollout", "rollout/minor-version"],
      input: { "software/way": "preinstalled\n", "kubeadm.yaml": "", "etcd-data-dir": "/var/lib/etcd\n" },
    },
  );
  return { ...ended, said: stdout.trimEnd().split("\n") };
}

describe("a kubelet of another minor version", () => {
  test("comes while no static pod runs, under the lock of etcd, and each starts once, as it is configured by now", () => {
    const { status, stderr, said } = change("minor_version_apply cp-1 10.0.0.1");
    expect(status, stderr).toBe(0);
    expect(said).toEqual([
      "turn of etcd",
      "kubelet with 0 manifests",
      ...pods.map((pod) => `${pod} is new`),
      ...pods.map(() => "new"),
    ]);
  });

  test.each([
    ["fails", "exit 1"],
    ["has nobody any more to tell of it", 'kill -PIPE "$BASHPID"; sleep 5'],
    ["takes too long", 'kill -TERM "$BASHPID"; sleep 5'],
  ])("leaves the machine with the manifests that it had, where it %s", (_, end) => {
    const { status, stderr, said } = change(`runtime_start() { ${end}; }; attempt minor_version_apply cp-1 10.0.0.1
      [ "$attempted" != 0 ]`);
    expect(status, stderr).toBe(0);
    expect(said).toEqual(["turn of etcd", ...pods.map(() => "old")]);
  });

  test("ends no pod where it could not be installed", () => {
    const { status, stderr, said } = change(`runtime_install() { fail "no room"; }
      attempt minor_version_apply cp-1 10.0.0.1; minor_version_undo cp-1 10.0.0.1`);
    expect(status, stderr).toBe(0);
    expect(said).toEqual(["kubelet back with 4 manifests", ...pods.map(() => "old")]);
  });

  test("goes as it came, before the former pods start again", () => {
    const { status, stderr, said } = change(
      "minor_version_apply cp-1 10.0.0.1 >/dev/null; minor_version_undo cp-1 10.0.0.1",
    );
    expect(status, stderr).toBe(0);
    expect(said).toEqual(["kubelet back with 0 manifests", ...pods.map(() => "old")]);
  });

  test("does not take a member of etcd away again that is healthy by now, but in its turn", () => {
    const { said } = change(`minor_version_apply cp-1 10.0.0.1 >/dev/null; etcd_is_healthy() { true; }
      minor_version_undo cp-1 10.0.0.1`);
    expect(said.slice(0, 2)).toEqual(["turn of etcd", "kubelet back with 0 manifests"]);
  });
});
