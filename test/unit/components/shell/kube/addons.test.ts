import { describe, expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/** One "NAME IMAGE" line per installed add-on. An empty image means that the add-on is not installed. */
const images = (proxy: string, dns: string) => `${proxy && `kube-proxy ${proxy}\n`}${dns && `coredns ${dns}\n`}`;

/** Returns the actions taken to upgrade kube-proxy to 1.37.2 and CoreDNS to 1.14.6, given their current images. */
function published(proxy: string, dns: string, { settings = "2026-12-17T03:00:00Z", ignored = "" } = {}) {
  const kubectl = `words=\${*:6}
    case $words in
      "get daemonset/kube-proxy deployment/coredns "*) printf '%s' '${images(proxy, dns)}' ;;
      *managedFields*) cat $there/settings ;;
      *startTime*) printf '2026-12-17T03:00:0%sZ\\n' 7 1 ;;
      "get daemonset/"*observedGeneration*) echo "await \${7#*/}" >>$there/did; echo 'uid|RollingUpdate|2|2|3|3|3' ;;
      "get daemonset/"*numberAvailable*) echo 'uid|3|3|3' ;;
      rollout*) echo "\${*:6:3}" >>$there/did ;;
    esac`;
  const kubeadm = `case $* in
      "config images list "*) echo registry.k8s.io/coredns/coredns:v1.14.6 ;;
      "init phase "*) echo "$3 $4" >>$there/did; echo ${settings} >$there/settings ;;
    esac`;
  const { status, stderr, read } = shell("addons_publish", {
    libraries: ["shell/kube/addons"],
    input: { "kubeadm.yaml": `  - ${ignored}\nkubernetesVersion: v1.37.2\n` },
    programs: { kubectl, kubeadm },
  });
  expect(status, stderr).toBe(0);
  return read("did").match(/.+/g) ?? [];
}

test.each([
  ["no budget", "", "created"],
  ["a budget for other pods", 'web {"app":"web"}', "created"],
  ["kubeadm-ha's budget", 'kubeadm-ha-coredns {"k8s-app":"kube-dns"}', ""],
  [
    "a user's budget for CoreDNS",
    'mine {"k8s-app":"kube-dns"}',
    "delete poddisruptionbudget kubeadm-ha-coredns --ignore-not-found",
  ],
  ["a budget for all pods", "all ", "delete poddisruptionbudget kubeadm-ha-coredns --ignore-not-found"],
])("CoreDNS gets exactly one PodDisruptionBudget if the cluster has %s", (_, budgets, done) => {
  const kubectl = `case $* in
    *" get poddisruptionbudgets "*) echo '${budgets}' ;;
    *" get "*) exit 1 ;;
    *" create "*) ! grep -q PodDisruptionBudget || echo created >>$there/did ;;
    *) echo "\${*:6}" >>$there/did ;;
  esac`;
  const { status, stderr, read } = shell("dns_guard_replicas", {
    libraries: ["shell/kube/dns"],
    programs: { kubectl },
  });
  expect({ status, done: read("did").trim() }, stderr).toEqual({ status: 0, done });
});

const proxy = (version: string) => `registry.k8s.io/kube-proxy:v${version}`;
const dns = (version: string) => `registry.k8s.io/coredns/coredns:v${version}`;

describe("with kube-proxy", () => {
  test("upgrades kube-proxy and CoreDNS for a new Kubernetes version", () => {
    expect(published(proxy("1.36.5"), dns("1.14.2"))).toEqual([
      "addon kube-proxy",
      "await kube-proxy",
      "addon coredns",
      "rollout status deployment/coredns",
    ]);
  });

  test("restarts kube-proxy only if its ConfigMap changed after it started, and does not touch CoreDNS", () => {
    const changed = published(proxy("1.37.2"), dns("1.14.6"), { settings: "2026-12-17T03:00:02Z" });
    expect(changed).toEqual(["addon kube-proxy", "rollout restart daemonset/kube-proxy", "await kube-proxy"]);
    expect(published(proxy("1.37.2"), dns("1.14.6"))).toEqual(["addon kube-proxy"]);
  });

  test("upgrades CoreDNS if an earlier run upgraded only kube-proxy", () => {
    expect(published(proxy("1.37.2"), dns("1.14.2"))).toContain("addon coredns");
  });

  test("does not upgrade CoreDNS if the CoreDNSMigration preflight check is ignored", () => {
    const done = published(proxy("1.36.5"), dns("1.14.5"), { ignored: "CoreDNSMigration" });
    expect(done).toEqual(["addon kube-proxy", "await kube-proxy"]);
  });

  test("does not reinstall CoreDNS if the user deleted it", () => {
    expect(published(proxy("1.36.5"), "")).not.toContain("addon coredns");
  });
});

describe("if the user deleted kube-proxy", () => {
  test("upgrades CoreDNS, and does not reinstall kube-proxy", () => {
    expect(published("", dns("1.14.2"))).toEqual(["addon coredns", "rollout status deployment/coredns"]);
  });

  test("does nothing if CoreDNS is absent, or at least as new as kubeadm's version", () => {
    for (const image of ["", dns("1.14.6"), dns("1.15.0")]) expect(published("", image)).toEqual([]);
  });
});
