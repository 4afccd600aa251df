import { describe, expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

/** Runs lines with what a roll-out has for another version; WANTED is what is configured. */
const bash = (lines: string, wanted = "1.37.2", etcd = "3.7.0-0") =>
  shell(lines, {
    libraries: ["rollout/upgrade-checks"],
    input: {
      "kubeadm.yaml": `kind: ClusterConfiguration\nkubernetesVersion: v${wanted}\netcd:\n  local:\n    imageTag: ${etcd}\n`,
      "software/way": "preinstalled\n",
    },
  });

describe("a version follows another one", () => {
  test.each([
    ["1.36.3", "1.36.10"],
    ["1.36.10", "1.37.0"],
    ["1.9.1", "1.10.0"],
  ])("%s, %s", (running, wanted) => {
    expect(bash(`upgrade_refuse ${running}`, wanted)).toMatchObject({ status: 0, stderr: "" });
  });

  test.each([
    ["1.36.3", "1.38.0", "expected: one minor version after the other", "1.37.x"],
    ["1.37.2", "1.36.5", "expected: 1.37.2 or later", "set kubernetesVersion to 1.37.2"],
    ["1.36.10", "1.36.9", "expected: 1.36.10 or later", "set kubernetesVersion to 1.36.10"],
  ])("and otherwise it is refused: %s, %s", (running, wanted, expected, fix) => {
    const { status, stderr } = bash(`upgrade_refuse ${running}`, wanted);
    expect(status).toBe(1);
    expect(stderr).toContain(`error: the cluster runs Kubernetes ${running}; configured is ${wanted}\n`);
    expect(stderr).toContain(expected);
    expect(stderr).toContain(fix);
  });
});

describe("etcd 3.7 goes together with 3.6.11 or later", () => {
  const members = (...versions: string[]) =>
    `etcd_ctl() { printf '"Version" : "%s"\\n' ${versions.join(" ")}; }; etcd_refuse_leap "$(upgrade_etcd)"`;

  test("so it comes to members that are", () => {
    expect(bash(members("3.6.16", "3.7.0", "3.6.11"))).toMatchObject({ status: 0, stderr: "" });
    expect(bash(members("3.6.8", "3.6.16"), "1.36.5", "3.6.16-0")).toMatchObject({ status: 0, stderr: "" });
  });

  test("and is refused beside an older one", () => {
    const { status, stderr } = bash(members("3.6.16", "3.6.8"));
    expect(status).toBe(1);
    expect(stderr).toContain("error: a member of etcd is 3.6.8; configured is 3.7.0\n");
  });
});

describe("skew is counted on the machines", () => {
  const nodes = (lines: string) =>
    bash(`kube_query() {
      case "$*" in
        *control-plane*) echo node/cp-1; echo node/cp-v ;;
        *) printf '${lines}' ;;
      esac
    }
    upgrade_refuse_skew 1.36.3 1.37.2`);

  test("a worker may be three minor versions behind, a control plane one", () => {
    expect(nodes("cp-1 v1.37.2\\ncp-v v1.36.3\\nw-1 v1.34.9\\n")).toMatchObject({ status: 0, stderr: "" });
  });

  test.each([
    ["cp-1 v1.36.3\\nw-1 v1.33.9\\n", "the kubelet of w-1 is 1.33.9, too old for API servers of 1.37.2"],
    ["cp-v v1.35.9\\n", "cp-v is at 1.35.9 yet, the cluster at 1.36.3; configured is 1.37.2"],
  ])("%s is refused", (lines, reason) => {
    const { status, stderr } = nodes(lines);
    expect(status).toBe(1);
    expect(stderr).toContain(`error: ${reason}\n`);
  });
});

describe("an upgrade that was interrupted", () => {
  const images = (version: string) =>
    `MANIFESTS=$there; echo "    image: registry.k8s.io/kube-apiserver:v${version}" >$there/kube-apiserver.yaml`;
  const begun = (running: string, kept: string, kubelet = "1.36.5") =>
    bash(`INSTALL_MODE=bundle; software_kubelet_version() { echo ${kubelet}; }; ${images(running)}; ${kept && 'mkdir -p "$ROLLBACK" && touch "$ROLLBACK/a"'}
      upgrade_is_begun && echo begun || echo no`).stdout;

  test("is gone on with on the machine that it has changed, which may keep the cluster from being Ready", () => {
    expect(begun("1.37.2", "kept")).toBe("begun\n");
    expect(begun("1.36.5", "kept")).toBe("no\n");
    // Its kubelet may not start with the settings of before.
    expect(begun("1.36.5", "kept", "1.37.2")).toBe("begun\n");
    expect(begun("1.37.2", "")).toBe("no\n");
  });

  test("and is not wanted any more leaves no node without pods", () => {
    const taken = (before: string) =>
      bash(`kube_query() { echo true; }; drain_unmark() { echo "uncordon $1"; }
        ${before}; upgrade_revert cp-1; upgrade_revert cp-1`).stdout;
    expect(taken(': >"$UPGRADE_EMPTIED"')).toBe("uncordon cp-1\n");
    expect(taken(":")).toBe("");
  });
});

describe("pods are elsewhere while their kubelet gets another minor version", () => {
  /** A node with a kubelet of that version; what is done to it is printed. */
  const emptied = (kubelet: string, { evict = ":", cordoned = "" } = {}) =>
    bash(`kube_query() { case "$*" in *kubeletVersion*) echo v${kubelet} ;; *unschedulable*) echo ${cordoned} ;; *) echo true ;; esac; }
      drain_mark() { echo "cordon $1"; }
      drain_unmark() { echo "uncordon $1"; }
      evict_node() { echo "evict $1"; ${evict}; }
      upgrade_drain cp-1`);

  test("they go before", () => {
    expect(emptied("1.36.3")).toMatchObject({ status: 0, stdout: "cordon cp-1\nevict cp-1\n" });
  });

  test("they stay for a patch", () => {
    expect(emptied("1.37.0")).toMatchObject({ status: 0, stdout: "" });
  });

  test("a node that somebody has cordoned is left at that", () => {
    expect(emptied("1.36.3", { cordoned: "true" }).stdout).toBe("evict cp-1\n");
  });

  test("where a budget keeps them, the node is as it was, and nothing of it has changed", () => {
    const { status, stdout } = emptied("1.36.3", { evict: 'fail "pods are left"' });
    expect(status).toBe(1);
    expect(stdout).toBe("cordon cp-1\nevict cp-1\nuncordon cp-1\n");
  });
});

test("an API that goes with the version is told of while somebody asks for it", () => {
  const metric = (release: string, resource: string) =>
    `apiserver_requested_deprecated_apis{group="policy",removed_release="${release}",resource="${resource}",` +
    'subresource="",version="v1beta1"} 1';
  const { stderr } = bash(
    `kube() { cat <<'METRICS'\n${metric("1.37", "old")}\n${metric("1.40", "later")}\n${metric("", "never")}\nMETRICS\n}
     upgrade_warn_apis 1.37.2`,
  );
  expect(stderr).toBe("note: clients ask for old of policy/v1beta1, which went with 1.37\n");
});
