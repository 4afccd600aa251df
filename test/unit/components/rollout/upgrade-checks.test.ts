import { describe, expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

/** Runs bash with the upgrade checks. `wanted` and `etcd` are the configured Kubernetes and etcd versions. */
const bash = (lines: string, wanted = "1.37.2", etcd = "3.7.0-0") =>
  shell(lines, {
    libraries: ["rollout/upgrade-checks"],
    input: {
      "kubeadm.yaml": `kind: ClusterConfiguration\nkubernetesVersion: v${wanted}\netcd:\n  local:\n    imageTag: ${etcd}\n`,
      "software/way": "preinstalled\n",
    },
  });

describe("the upgrade path check", () => {
  test.each([
    ["1.36.3", "1.36.10"],
    ["1.36.10", "1.37.0"],
    ["1.9.1", "1.10.0"],
  ])("allows %s to %s", (running, wanted) => {
    expect(bash(`upgrade_refuse ${running}`, wanted)).toMatchObject({ status: 0, stderr: "" });
  });

  test.each([
    ["1.36.3", "1.38.0", "at most one minor version", "1.37.x"],
    ["1.37.2", "1.36.5", "expected: 1.37.2 or later", "set kubernetesVersion to 1.37.2"],
    ["1.36.10", "1.36.9", "expected: 1.36.10 or later", "set kubernetesVersion to 1.36.10"],
  ])("refuses %s to %s", (running, wanted, expected, fix) => {
    const { status, stderr } = bash(`upgrade_refuse ${running}`, wanted);
    expect(status).toBe(1);
    expect(stderr).toMatch(new RegExp(`^error: .*runs Kubernetes ${running}, .*${wanted} is configured`, "m"));
    expect(stderr).toContain(expected);
    expect(stderr).toContain(fix);
  });
});

describe("the etcd version check", () => {
  const members = (...versions: string[]) =>
    `etcd_ctl() { printf '"Version" : "%s"\\n' ${versions.join(" ")}; }; etcd_refuse_leap "$(upgrade_etcd)"`;

  test("allows 3.7 if every member runs 3.6.11 or later, and always allows a 3.6 patch release", () => {
    expect(bash(members("3.6.16", "3.7.0", "3.6.11"))).toMatchObject({ status: 0, stderr: "" });
    expect(bash(members("3.6.8", "3.6.16"), "1.36.5", "3.6.16-0")).toMatchObject({ status: 0, stderr: "" });
  });

  test("refuses 3.7 if a member is older than 3.6.11", () => {
    const { status, stderr } = bash(members("3.6.16", "3.6.8"));
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: .*etcd member .*3\.6\.8.*configured .*3\.7\.0$/m);
  });
});

describe("the version skew check", () => {
  const nodes = (lines: string) =>
    bash(`kube_query() {
      case "$*" in
        *control-plane*) echo node/cp-1; echo node/cp-v ;;
        *) printf '${lines}' ;;
      esac
    }
    upgrade_refuse_skew 1.36.3 1.37.2`);

  test("allows a worker to be three minor versions behind, and a control-plane node one minor version", () => {
    expect(nodes("cp-1 v1.37.2\\ncp-v v1.36.3\\nw-1 v1.34.9\\n")).toMatchObject({ status: 0, stderr: "" });
  });

  test.each([
    ["a worker four", "cp-1 v1.36.3\\nw-1 v1.33.9\\n", /^error: .*kubelet on w-1 .*1\.33\.9.*too old.*1\.37\.2/m],
    ["a control-plane node two", "cp-v v1.35.9\\n", /^error: cp-v still runs 1\.35\.9 .*1\.36\.3.*1\.37\.2/m],
  ])("refuses %s minor versions behind", (_, lines, reason) => {
    const { status, stderr } = nodes(lines);
    expect(status).toBe(1);
    expect(stderr).toMatch(reason);
  });
});

/** Runs `upgrade_begin` on Ready nodes. Prints "passed" when the version checks are complete. */
const checks = (running: string) =>
  `upgrade_nodes_ready() { :; }; upgrade_refuse_skew() { :; }; etcd_lost_remove() { :; }
   space_refuse_full() { echo passed; exit; }; upgrade_begin ${running} cp-1`;

describe("the containerd version check", () => {
  const upgrade = (running: string, wanted: string, nodes: Record<string, string>) => {
    const lines = Object.entries(nodes).map(
      ([name, version]) => `${name} ${encodeURIComponent(`containerd://${version}`)}`,
    );
    return bash(
      `kube_query() { echo '${lines.join("\n")}'; }; allowlist_only() { sed '/^removed /d'; }
      ${checks(running)}`,
      wanted,
    );
  };

  test("refuses 1.38, and names the nodes with containerd 1", () => {
    const result = upgrade("1.37.2", "1.38.0", { "cp-1": "2.2.2", "w-1": "1.6.20~ds1", "w-2": "v1.7.28" });
    expect(result).toMatchObject({ status: 1, stdout: "" });
    expect(result.stderr).toMatch(/^error: containerd .*1\.38\.0 on w-1 \(1\.6\.20\), w-2 \(1\.7\.28\)$/m);
  });

  test.each([
    ["1.37.2", "1.38.0", { "cp-1": "2.0.0", removed: "1.7.28" }],
    ["1.36.3", "1.37.2", { "cp-1": "1.6.20" }],
  ])("allows %s to %s with %j", (running, wanted, nodes) => {
    expect(upgrade(running, wanted, nodes)).toMatchObject({ status: 0, stdout: "passed\n" });
  });
});

test.each([
  ["echo mirror.test:5000/etcd:3.7.1-0", /^error: .*3\.6\.8.*configured .*3\.7\.1$/m],
  ["false", /^error: kubeadm .*etcd image/m],
])("without an etcd tag, checks the members against kubeadm's default (%s)", (kubeadm, error) => {
  const mocks = `NODE_ETCD_DATA=/data; kubeadm() { ${kubeadm}; }; etcd_versions() { echo 3.6.8; }`;
  const { status, stderr } = bash(`${mocks}; ${checks("1.36.3")}`, "1.37.2", '""');
  expect(stderr).toMatch(error);
  expect(status).toBe(1);
});

describe("an interrupted upgrade", () => {
  const images = (version: string) =>
    `MANIFESTS=$there; echo "    image: registry.k8s.io/kube-apiserver:v${version}" >$there/kube-apiserver.yaml`;
  const begun = (running: string, kept: string, kubelet = "1.36.5") =>
    bash(`INSTALL_MODE=bundle; software_kubelet_version() { echo ${kubelet}; }; ${images(running)}; ${kept && 'mkdir -p "$ROLLBACK" && touch "$ROLLBACK/a"'}
      upgrade_is_begun && echo begun || echo no`).stdout;

  test("counts as started on a node that it has already changed, because that node may not be Ready", () => {
    expect(begun("1.37.2", "kept")).toBe("begun\n");
    expect(begun("1.36.5", "kept")).toBe("no\n");
    // Only the kubelet was upgraded. That counts too, because the new kubelet may fail to start with the old settings.
    expect(begun("1.36.5", "kept", "1.37.2")).toBe("begun\n");
    expect(begun("1.37.2", "")).toBe("no\n");
  });

  test("uncordons the drained node once if the upgrade is reverted", () => {
    const reverted = (before: string) =>
      bash(`kube_query() { echo true; }; drain_unmark() { echo "uncordon $1"; }
        ${before}; upgrade_revert cp-1; upgrade_revert cp-1`).stdout;
    expect(reverted(': >"$UPGRADE_EMPTIED"')).toBe("uncordon cp-1\n");
    expect(reverted(":")).toBe("");
  });
});

describe("the drain before a kubelet upgrade", () => {
  /** Runs upgrade_drain on a node with this kubelet version, and prints each action. */
  const drain = (kubelet: string, { evict = ":", cordoned = "" } = {}) =>
    bash(`kube_query() { case "$*" in *kubeletVersion*) echo v${kubelet} ;; *unschedulable*) echo ${cordoned} ;; *) echo true ;; esac; }
      drain_mark() { echo "cordon $1"; }
      drain_unmark() { echo "uncordon $1"; }
      disruption_announce() { echo "announce $1"; }
      evict_node() { echo "evict $1"; ${evict}; }
      upgrade_drain cp-1`);

  test("cordons the node and evicts its pods for a new minor version", () => {
    expect(drain("1.36.3")).toMatchObject({ status: 0, stdout: "announce cp-1\ncordon cp-1\nevict cp-1\n" });
  });

  test("is skipped for a patch release", () => {
    expect(drain("1.37.0")).toMatchObject({ status: 0, stdout: "" });
  });

  test("does not mark a node that is already cordoned", () => {
    expect(drain("1.36.3", { cordoned: "true" }).stdout).toBe("announce cp-1\nevict cp-1\n");
  });

  test("fails and uncordons the node if a disruption budget blocks an eviction", () => {
    const { status, stdout } = drain("1.36.3", { evict: 'fail "pods are left"' });
    expect(status).toBe(1);
    expect(stdout).toBe("announce cp-1\ncordon cp-1\nevict cp-1\nuncordon cp-1\n");
  });
});

test("warns if clients still request an API that the new version removes", () => {
  const metric = (release: string, resource: string) =>
    `apiserver_requested_deprecated_apis{group="policy",removed_release="${release}",resource="${resource}",` +
    'subresource="",version="v1beta1"} 1';
  const { stderr } = bash(
    `kube() { cat <<'METRICS'\n${metric("1.37", "old")}\n${metric("1.40", "later")}\n${metric("", "never")}\nMETRICS\n}
     upgrade_warn_apis 1.37.2`,
  );
  expect(stderr).toMatch(/^note: .* old from policy\/v1beta1.*removed .*1\.37\n$/);
});
