import { describe, expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/** The lines of those that are there. */
const images = (proxy: string, dns: string) => `${proxy && `kube-proxy ${proxy}\n`}${dns && `coredns ${dns}\n`}`;

/** What is done to kube-proxy and CoreDNS of a cluster that has these, with Kubernetes 1.37.2 and CoreDNS 1.14.6. */
function published(proxy: string, dns: string, { settings = "2026-12-17T03:00:00Z", ignored = "" } = {}) {
  const { status, stdout, stderr } = shell(
    `kube_query() {
       case "$*" in
         *managedFields*) cat "$there/settings" ;;
         *startTime*) printf '2026-12-17T03:00:0%sZ\\n' 7 1 ;;
         *" get daemonset/kube-proxy deployment/coredns "*) printf '%s' '${images(proxy, dns)}' ;;
       esac
     }
     kube() { echo "\${*:3:3}" >>"$there/did"; }
     logged() { echo "\${*:5:2}" >>"$there/did"; echo ${settings} >"$there/settings"; }
     kubeadm() { echo registry.k8s.io/coredns/coredns:v1.14.6; }
     : >"$there/did"; addons_publish; cat "$there/did"`,
    { libraries: ["shell/kube/addons"], input: { "kubeadm.yaml": `  - ${ignored}\nkubernetesVersion: v1.37.2\n` } },
  );
  expect(status, stderr).toBe(0);
  return stdout.split("\n").filter((line) => line !== "" && !line.includes("poddisruptionbudget"));
}

test.each([
  ["no budget", "", "created"],
  ["one for other pods", 'web {"app":"web"}', "created"],
  ["its own", 'kubeadm-ha-coredns {"k8s-app":"kube-dns"}', ""],
  [
    "somebody else's",
    'mine {"k8s-app":"kube-dns"}',
    "delete poddisruptionbudget kubeadm-ha-coredns --ignore-not-found",
  ],
  ["one for all pods", "all ", "delete poddisruptionbudget kubeadm-ha-coredns --ignore-not-found"],
])("cluster DNS that has %s has one afterwards", (_, there, done) => {
  const { status, stdout, stderr } = shell(
    `kube_query() { echo '${there}'; }
     kube() { case "$*" in *" get "*) return 1 ;; create*) echo created ;; *) echo "\${*:3}" ;; esac >>"$there/did"; }
     : >"$there/did"; addons_guard_dns; cat "$there/did"`,
    { libraries: ["shell/kube/addons"] },
  );
  expect({ status, done: stdout.trim() }, stderr).toEqual({ status: 0, done });
});

const proxy = (version: string) => `registry.k8s.io/kube-proxy:v${version}`;
const dns = (version: string) => `registry.k8s.io/coredns/coredns:v${version}`;

describe("with kube-proxy", () => {
  test("both come with another version", () => {
    expect(published(proxy("1.36.5"), dns("1.14.2"))).toEqual([
      "addon kube-proxy",
      "rollout status daemonset/kube-proxy",
      "addon coredns",
      "rollout status deployment/coredns",
    ]);
  });

  test("it starts again where its settings have changed since it did, and CoreDNS is left alone", () => {
    const changed = published(proxy("1.37.2"), dns("1.14.6"), { settings: "2026-12-17T03:00:02Z" });
    expect(changed).toEqual([
      "addon kube-proxy",
      "rollout restart daemonset/kube-proxy",
      "rollout status daemonset/kube-proxy",
    ]);
    expect(published(proxy("1.37.2"), dns("1.14.6"))).toEqual(["addon kube-proxy"]);
  });

  test("a CoreDNS that a run left behind comes with the next one", () => {
    expect(published(proxy("1.37.2"), dns("1.14.2"))).toContain("addon coredns");
  });

  test("one that kubeadm cannot go on from stays, where its check of that is ignored", () => {
    const done = published(proxy("1.36.5"), dns("1.14.5"), { ignored: "CoreDNSMigration" });
    expect(done).toEqual(["addon kube-proxy", "rollout status daemonset/kube-proxy"]);
  });

  test("one that somebody has taken away stays away", () => {
    expect(published(proxy("1.36.5"), "")).not.toContain("addon coredns");
  });
});

describe("where somebody has taken kube-proxy away", () => {
  test("it stays away, and CoreDNS comes with its version", () => {
    expect(published("", dns("1.14.2"))).toEqual(["addon coredns", "rollout status deployment/coredns"]);
  });

  test("a CoreDNS that is none, or as new as kubeadm's, is left alone", () => {
    for (const there of ["", dns("1.14.6"), dns("1.15.0")]) expect(published("", there)).toEqual([]);
  });
});
