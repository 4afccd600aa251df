import { describe, expect, test } from "vitest";
import type { Elsewhere } from "../../../support/shell/elsewhere";
import { outdatedNode, takeEvents } from "../../../support/shell/outdated-node";
import { state } from "../../../support/shell/running-node";

/** The configured Kubernetes and etcd versions, and bash code for fake binaries. Without `etcd`, etcd is external. */
interface Cluster {
  wanted?: string;
  etcd?: string;
  programs?: Record<string, string>;
}

function node({ wanted = "1.37.2", etcd, programs }: Cluster = {}): Elsewhere {
  const machine = outdatedNode("control-plane", programs);
  const local = etcd === undefined ? "" : `etcd:\n  local:\n    imageTag: ${etcd}\n`;
  machine.input("kubeadm.yaml", `kind: ClusterConfiguration\nkubernetesVersion: v${wanted}\n${local}`);
  if (etcd === undefined) machine.input("etcd-data-dir", "");
  return machine;
}

const run = (machine: Elsewhere, lines: string) => machine.run(["rollout/upgrade-checks"], lines);
const bash = (lines: string, cluster?: Cluster) => run(node(cluster), lines);

/** A fake etcdctl for members of these versions. */
const members = (...versions: string[]) =>
  `[[ $* != *" endpoint status "* ]] || printf '"Version" : "%s"\\n' ${versions.join(" ")}`;

describe("the upgrade path check", () => {
  test.each([
    ["1.36.3", "1.36.10"],
    ["1.36.10", "1.37.0"],
    ["1.9.1", "1.10.0"],
  ])("allows %s to %s", (running, wanted) => {
    expect(bash(`upgrade_refuse ${running}`, { wanted })).toMatchObject({ status: 0, stderr: "" });
  });

  test.each([
    ["1.36.3", "1.38.0", "at most one minor version", "1.37.x"],
    ["1.37.2", "1.36.5", "expected: 1.37.2 or later", "set kubernetesVersion to 1.37.2"],
    ["1.36.10", "1.36.9", "expected: 1.36.10 or later", "set kubernetesVersion to 1.36.10"],
  ])("refuses %s to %s", (running, wanted, expected, fix) => {
    const { status, stderr } = bash(`upgrade_refuse ${running}`, { wanted });
    expect(status).toBe(1);
    expect(stderr).toMatch(new RegExp(`^error: .*runs Kubernetes ${running}, .*${wanted} is configured`, "m"));
    expect(stderr).toContain(expected);
    expect(stderr).toContain(fix);
  });
});

describe("the etcd version check", () => {
  const check = (etcd: string, ...versions: string[]) =>
    bash('etcd_refuse_leap "$(upgrade_etcd)"', { etcd, programs: { etcdctl: members(...versions) } });

  test("allows 3.7 if every member runs 3.6.11 or later, and always allows a 3.6 patch release", () => {
    expect(check("3.7.0-0", "3.6.16", "3.7.0", "3.6.11")).toMatchObject({ status: 0, stderr: "" });
    expect(check("3.6.16-0", "3.6.8", "3.6.16")).toMatchObject({ status: 0, stderr: "" });
  });

  test("refuses 3.7 if a member is older than 3.6.11", () => {
    const { status, stderr } = check("3.7.0-0", "3.6.16", "3.6.8");
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: .*etcd member .*3\.6\.8.*configured .*3\.7\.0$/m);
  });
});

describe("the version skew check", () => {
  const nodes = (lines: string) => {
    const kubectl = `case $* in *control-plane*) printf 'node/%s\\n' cp-1 cp-v ;; *) printf '${lines}' ;; esac`;
    return bash("upgrade_refuse_skew 1.36.3 1.37.2", { programs: { kubectl } });
  };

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

/**
 * Runs `upgrade_begin` on Ready nodes with these containerd versions. The node "removed" is not on the allowlist.
 * `planned` is whether the script reached its last check, `kubeadm upgrade plan`.
 */
function beginUpgrade(running: string, cluster: Cluster, runtimes: Record<string, string> = { "cp-1": "2.2.2" }) {
  const each = (value: (version: string) => string) =>
    Object.entries(runtimes)
      .map(([name, version]) => `echo ${name} ${value(version)}`)
      .join("; ");
  const kubectl = `case $* in
    *" configmap kubeadm-ha-nodes "*) printf '%s\\n' cp-1 w-1 w-2 -- ;;
    *" get nodes "*Ready*) ${each(() => "True")} ;;
    *" get nodes "*kubeletVersion*) ${each(() => `v${running}`)} ;;
    *" get nodes "*containerRuntimeVersion*) ${each((version) => encodeURIComponent(`containerd://${version}`))} ;;
  esac`;
  const result = bash(`upgrade_begin ${running} cp-1`, { ...cluster, programs: { kubectl, ...cluster.programs } });
  return { ...result, planned: result.read("calls").includes("kubeadm upgrade plan") };
}

describe("the containerd version check", () => {
  test("refuses 1.38, and names the nodes with containerd 1", () => {
    const result = beginUpgrade(
      "1.37.2",
      { wanted: "1.38.0" },
      { "cp-1": "2.2.2", "w-1": "1.6.20~ds1", "w-2": "v1.7.28" },
    );
    expect(result).toMatchObject({ status: 1, planned: false });
    expect(result.stderr).toMatch(/^error: containerd .*1\.38\.0 on w-1 \(1\.6\.20\), w-2 \(1\.7\.28\)$/m);
  });

  test.each([
    ["1.37.2", "1.38.0", { "cp-1": "2.0.0", removed: "1.7.28" }],
    ["1.36.3", "1.37.2", { "cp-1": "1.6.20" }],
  ])("allows %s to %s with %j", (running, wanted, nodes) => {
    expect(beginUpgrade(running, { wanted }, nodes)).toMatchObject({ status: 0, planned: true });
  });
});

test.each([
  ["echo mirror.test:5000/etcd:3.7.1-0", /^error: .*3\.6\.8.*configured .*3\.7\.1$/m],
  ["exit 1", /^error: kubeadm .*etcd image/m],
])("without an etcd tag, checks the members against kubeadm's default (%s)", (kubeadm, error) => {
  const programs = { kubeadm, etcdctl: members("3.6.8") };
  const { status, stderr } = beginUpgrade("1.36.3", { etcd: '""', programs });
  expect(stderr).toMatch(error);
  expect(status).toBe(1);
});

describe("an interrupted upgrade", () => {
  function begun(running: string, kept: string, kubelet = "1.36.5"): string {
    const machine = node();
    machine.note("kubelet-version", `v${kubelet}\n`);
    machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", `    image: a.test/kube-apiserver:v${running}\n`);
    if (kept) machine.write(`${state}/backup/a`, "");
    return run(machine, "upgrade_is_begun && echo begun || echo no").stdout;
  }

  test("counts as started on a node that it has already changed, because that node may not be Ready", () => {
    expect(begun("1.37.2", "kept")).toBe("begun\n");
    expect(begun("1.36.5", "kept")).toBe("no\n");
    // Only the kubelet was upgraded. That counts too, because the new kubelet may fail to start with the old settings.
    expect(begun("1.36.5", "kept", "1.37.2")).toBe("begun\n");
    expect(begun("1.37.2", "")).toBe("no\n");
  });

  test("uncordons the drained node once if the upgrade is reverted", () => {
    const machine = node();
    expect(run(machine, "upgrade_drain cp-1").status).toBe(0);
    takeEvents(machine);
    expect(run(machine, "upgrade_revert cp-1").status).toBe(0);
    expect(takeEvents(machine)).toEqual(["uncordon"]);
    // A node removal sets the same annotation.
    machine.note("marked", "true\n");
    expect(run(machine, "upgrade_revert cp-1").status).toBe(0);
    expect(takeEvents(machine)).toEqual([]);
  });
});

describe("the drain before a kubelet upgrade", () => {
  /** Runs upgrade_drain on a node with this kubelet version. `marked` is whether the Node is left annotated. */
  function drain(kubelet: string, { kubectl = "", cordoned = false, before = "" } = {}) {
    const machine = node({ programs: { kubectl } });
    machine.note("kubelet-version", `v${kubelet}\n`);
    if (cordoned) machine.note("cordoned", "");
    const result = run(machine, `${before}\nupgrade_drain cp-1`);
    return { ...result, events: takeEvents(machine), marked: machine.read("marked") !== "" };
  }

  test("cordons the node and evicts its pods for a new minor version", () => {
    const result = drain("1.36.3");
    expect(result).toMatchObject({ status: 0, events: ["inspect pods", "cordon", "evict"], marked: true });
    expect(result.stdout).toMatch(/warning: the drain of cp-1 .*default\/web\n/);
  });

  test("is skipped for a patch release", () => {
    expect(drain("1.37.0")).toMatchObject({ status: 0, stdout: "", events: [] });
  });

  test("does not mark a node that is already cordoned", () => {
    const result = drain("1.36.3", { cordoned: true });
    expect(result).toMatchObject({ status: 0, events: ["inspect pods", "evict"], marked: false });
  });

  test("fails and uncordons the node if a disruption budget blocks an eviction", () => {
    const kubectl = '[[ $* != */eviction* ]] || { event "refuse eviction"; exit 1; }';
    const result = drain("1.36.3", { kubectl, before: "DEADLINE=0" });
    const events = ["inspect pods", "cordon", "refuse eviction", "uncordon"];
    expect(result).toMatchObject({ status: 1, events, marked: false });
    expect(result.stderr).toMatch(/^error: .*pods remaining on cp-1: default\/web/m);
  });
});

test("warns if clients still request an API that the new version removes", () => {
  const metric = (release: string, resource: string) =>
    `apiserver_requested_deprecated_apis{group="policy",removed_release="${release}",resource="${resource}",` +
    'subresource="",version="v1beta1"} 1';
  const kubectl = `printf '%s\\n' '${metric("1.37", "old")}' '${metric("1.40", "later")}' '${metric("", "never")}'`;
  const { stderr } = bash("upgrade_warn_apis 1.37.2", { programs: { kubectl } });
  expect(stderr).toMatch(/^note: .* old from policy\/v1beta1.*removed .*1\.37\n$/);
});

test.each([
  ["apiserver.crt", "kubeadm-ha certs renew"],
  ["etcd/ca.crt", "#rotate-the-cas"],
  ["ca-chain.crt", "#rotate-the-cas"],
])("an upgrade is refused if %s expires within two days, and the fix is %s", (file, fix) => {
  const { status, stderr } = bash(
    `PKI=$INPUT/expiring && mkdir -p "$PKI/etcd"
     openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=test -days 1 -out "$PKI/${file}" 2>/dev/null
     upgrade_refuse_expiring`,
  );
  expect(status).toBe(1);
  expect(stderr).toMatch(new RegExp(`/${file} on .* expires[^]*to do: .*${fix}`));
});
