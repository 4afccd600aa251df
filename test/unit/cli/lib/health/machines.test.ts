import { expect, onTestFinished, test, vi } from "vitest";
import { standalone } from "../../../../../cli/lib/facts/collect";
import { collectFacts, parseMachineFacts } from "../../../../../cli/lib/health/machines";
import { explainFailure } from "../../../../../cli/lib/ssh/errors";
import { type Authority, newAuthority } from "../../../../support/authority";
import { fakeStack } from "../../../../support/cli-on-state";
import { Sandbox } from "../../../../support/shell/sandbox";

const script = standalone("cli/lib/facts/health.sh");

/** Runs health.sh in a sandbox with the given files and stub binaries, and parses its output up to `cutAt`. */
function collect(files: Record<string, string>, programs: Record<string, string>, cutAt = /$/) {
  const sandbox = new Sandbox({ df: "echo head; echo / 1 1 99999999 1 /", ...programs });
  const { there } = sandbox;
  for (const [path, text] of Object.entries(files)) sandbox.write(path.slice(1), text);
  const text = script.replaceAll(/(?<![\w/}])\/(etc|proc|run|var)\//g, `${there}/$1/`);
  const { status, stdout, stderr } = sandbox.run(["-s"], { input: text, timeout: 20_000 });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return parseMachineFacts(stdout.split(cutAt)[0].replaceAll(there, ""));
}

const manifest = (image: string, ...flags: string[]) =>
  `spec:\n  containers:\n  - command:\n${flags.map((flag) => `    - --${flag}\n`).join("")}    image: ${image}\n`;

const show = (id: string, active: string, enabled: string, dropIn = "") =>
  `echo "Id=${id}"; echo LoadState=loaded; echo ActiveState=${active}; echo UnitFileState=${enabled}; ` +
  `echo "DropInPaths=${dropIn}"; echo`;

/** Responses in the format of etcd's JSON gateway. */
const etcd = {
  status: {
    header: { cluster_id: "7", member_id: "18446744073709551615", revision: "9" },
    version: "3.6.8",
    dbSize: "26214400",
    leader: "2",
    dbSizeInUse: "12",
    errors: ["memberID:2 alarm:NOSPACE "],
  },
  members: { members: [{ ID: "2", name: "cp-2", peerURLs: ["https://10.0.0.12:2380"], isLearner: true }] },
};

const controlPlane = {
  "/etc/kubernetes/manifests/kube-apiserver.yaml": manifest(
    "registry.k8s.io/kube-apiserver:v1.36.3",
    "advertise-address=10.0.0.11",
  ),
  "/etc/kubernetes/manifests/etcd.yaml": manifest(
    "registry.k8s.io/etcd:3.6.8-0",
    "listen-client-urls=https://127.0.0.1:2379,https://10.0.0.11:2379",
    "data-dir=/var/lib/etcd",
  ),
};

const answers = `case "$*" in
  *https://10.0.0.11:6443/readyz*) printf '[+]ping ok\\n[-]etcd failed: reason withheld\\n\\napiserver 500 0.012\\n' ;;
  *https://127.0.0.1:2379/v3/maintenance/status*) echo '${JSON.stringify(etcd.status)}' ;;
  *https://127.0.0.1:2379/v3/cluster/member/list*) echo '${JSON.stringify(etcd.members)}' ;;
  *https://127.0.0.1:2379/health*) echo '{"health":"false","reason":"ALARM NOSPACE"}' ;;
esac`;

test("reports the API server, etcd member, services and images of a control-plane node", () => {
  const systemctl = `${show("kubelet.service", "inactive", "disabled")}; ${show("containerd.service", "active", "enabled")}`;
  expect(collect(controlPlane, { curl: answers, systemctl })).toMatchObject({
    apiServer: { status: 500, seconds: 0.012, failed: ["etcd"] },
    images: { "kube-apiserver": "registry.k8s.io/kube-apiserver:v1.36.3", etcd: "registry.k8s.io/etcd:3.6.8-0" },
    etcd: {
      id: "18446744073709551615",
      leader: "2",
      size: 26214400,
      healthy: true,
      errors: ["memberID:2 alarm:NOSPACE "],
      members: [{ id: "2", name: "cp-2", peer: "https://10.0.0.12:2380", learner: true }],
    },
    units: [
      { name: "kubelet", loaded: "loaded", active: "inactive", enabled: "disabled", ours: false },
      { name: "containerd", loaded: "loaded", active: "active", enabled: "enabled", ours: false },
    ],
    whole: true,
  });
});

test("reports swap unless the kubelet allows it", () => {
  const swaps = "Filename\tType\tSize\n/dev/sda2                              partition\t1\t0\t-2\n";
  const files = { "/proc/swaps": swaps, "/var/lib/kubelet/config.yaml": "failSwapOn: true\n" };
  expect(collect(files, {})).toMatchObject({ swap: ["/dev/sda2"] });
  expect(collect({ ...files, "/var/lib/kubelet/config.yaml": "failSwapOn: false\n" }, {}).swap).toEqual([]);
});

test("reports the recorded result of the last backup", () => {
  const report =
    "tried=2026-12-17T02:00:00Z\nerror=cannot reach s3://b\nsaved=2026-12-16T20:00:00Z\nfile=/b/x.tar.gz\nsize=12\n";
  expect(collect({ "/var/lib/kubeadm-ha/last-backup": report }, {}).backup).toEqual({
    error: "cannot reach s3://b",
    saved: { at: Date.parse("2026-12-16T20:00:00Z"), file: "/b/x.tar.gz", size: 12 },
  });
});

test("reports the first certificate of each file, and never a private key", async () => {
  const authority: Authority = await newAuthority({ days: 20 });
  const base64 = Buffer.from(authority.certificate).toString("base64");
  const files = {
    "/var/lib/kubelet/pki/kubelet-client-current.pem": `${authority.certificate}${authority.privateKey}`,
    "/etc/kubernetes/admin.conf": `users:\n- user:\n    client-certificate-data: ${base64}\n    client-key-data: S0VZ\n`,
  };
  const { certificates } = collect(files, {});
  expect(certificates.map(({ file }) => file)).toEqual(Object.keys(files).sort());
  for (const { expires } of certificates) expect((expires - Date.now()) / 86_400_000).toBeCloseTo(20, 2);
});

test("reports the service of a load balancer, and whether the machine holds the virtual IP", () => {
  const ip = "echo '2: eth0    inet 10.0.0.10/32 scope global eth0'";
  const files = {
    "/etc/keepalived/keepalived.conf": "  virtual_ipaddress {\n    10.0.0.10/32 dev $INTERFACE\n  }\n",
  };
  const systemctl = show(
    "haproxy.service",
    "active",
    "enabled",
    "/etc/systemd/system/haproxy.service.d/kubeadm-ha.conf",
  );
  expect(collect(files, { ip, systemctl })).toMatchObject({
    virtualAddress: { address: "10.0.0.10", here: true },
    units: [{ name: "haproxy", ours: true }],
  });
  expect(collect(files, { ip: "echo '2: eth0    inet 10.0.0.1/32'" }).virtualAddress?.here).toBe(false);
});

test("a restarting service counts as active only if it exited successfully", () => {
  const again = (id: string, result: string) =>
    `echo SubState=auto-restart; echo Result=${result}; ${show(id, "activating", "enabled")}`;
  const systemctl = `${again("a", "success")}; ${again("b", "exit-code")}; ${show("c", "activating", "enabled")}`;
  expect(collect({}, { systemctl }).units.map(({ active }) => active)).toEqual(["active", "activating", "activating"]);
});

test("reports each unfinished operation with the command that resumes it", () => {
  const files = { "/var/lib/kubeadm-ha/backup/etc/unit": "kept", "/var/lib/kubeadm-ha/operation": "restore\n" };
  expect(collect(files, {}).operations).toEqual([
    { name: "restore", fix: expect.stringContaining("kubeadm-ha restore") },
    { name: "rollout", fix: expect.stringContaining("pulumi up") },
  ]);
  expect(collect({ "/var/lib/kubeadm-ha/last-backup": "error=\n" }, {}).operations).toEqual([]);
});

test.each([true, false])("the kubelet's serving certificate is reported only if it is in use: %s", async (used) => {
  const files = {
    "/var/lib/kubelet/pki/kubelet-server-current.pem": (await newAuthority()).certificate,
    "/var/lib/kubelet/config.yaml": `serverTLSBootstrap: ${used}\nfailSwapOn: false\n`,
  };
  expect(collect(files, {}).certificates).toHaveLength(Number(used));
});

test("an inspection that times out while it waits for etcd or the API server has the certificates", async () => {
  const file = "/etc/kubernetes/pki/etcd/peer.crt";
  const files = { ...controlPlane, [file]: (await newAuthority()).certificate };
  const found = collect(files, { curl: answers }, /^(apiserver|etcd-status) /m);
  expect(found).toMatchObject({ whole: false, certificates: [{ file }] });
});

test.each([
  ["is inspected by default", undefined, { whole: true }],
  ["is unreachable with a shorter limit", 10, { unreachable: "no answer within 10 s" }],
])("a machine that needs 20 s %s", async (_, limit, expected) => {
  fakeStack({}, { facts: "end\n" });
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const found = collectFacts([{ name: "etcd-1", ssh: { host: "127.0.0.1", user: "root" } }], limit);
  vi.advanceTimersByTime(20_000);
  expect(await found).toMatchObject({ "etcd-1": expected });
});

test("a command that hangs does not block the other facts", () => {
  const found = collect(controlPlane, {
    curl: "exec sleep 60",
    df: "exec sleep 60",
    systemctl: show("a", "active", "enabled"),
  });
  expect(found).toMatchObject({ whole: true, etcd: undefined, apiServer: undefined, units: [{ name: "a" }] });
});

test.each([
  [
    "ssh: connect to host 10.0.0.12 port 22: No route to host",
    false,
    "connect to host 10.0.0.12 port 22: No route to host",
  ],
  [
    "channel 0: open failed: connect failed: No route to host\nkex_exchange_identification: Connection closed",
    true,
    "No route to host (reported by the bastion host)",
  ],
  ["Connection timed out during banner exchange", true, "no response through the bastion host"],
  ["Connection timed out during banner exchange", false, "Connection timed out during banner exchange"],
  ["", false, "the connection closed without an error message"],
])("extracts the reason from the SSH error: %s", (stderr, proxied, reason) => {
  expect(explainFailure(stderr, proxied)).toBe(reason);
});

test.each([
  ["loaded", "waiting", []],
  ["loaded", "elapsed", ["kubeadm-ha-backup.timer"]],
  ["bad-setting", "waiting", ["kubeadm-ha-backup.timer"]],
])("a timer that is %s and %s has no next run: %j", (load, state, idle) => {
  const systemctl = `printf '%s\\n' Id=kubeadm-ha-backup.timer LoadState=${load} ActiveState=active SubState=${state}`;
  expect(collect({ "/etc/systemd/system/kubeadm-ha-backup.timer": "" }, { systemctl }).idleTimers).toEqual(idle);
});
