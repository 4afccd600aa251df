import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { kubernetes, minor } from "../support/place";
import { poll } from "../support/process";
import { isWhole } from "./cluster/kubernetes";
import { installsByDnf } from "./packages/dnf";
import { installsEtcd } from "./packages/etcd";
import { readImages } from "./packages/images";
import { Mirror } from "./packages/mirror";
import { installBy, makeRepositories } from "./packages/repository";

// As in a corporate network, the machines get packages only through a proxy, and images only from a registry mirror.
const lab = new Lab("packages");
const root = mkdtempSync(join(tmpdir(), "kubeadm-ha-packages-"));
let mirror: Mirror;
let address: string;
let extendedKey: string;
let install: Record<string, unknown>;

beforeAll(async () => {
  await lab.begin();
  const bundle = lab.facts.bundle.path;
  const repository = await makeRepositories(root, { [kubernetes]: bundle });
  extendedKey = repository.extendedKey;
  mkdirSync(join(root, "images"));
  mirror = new Mirror(root, await readImages(join(root, "images"), bundle));
  address = `http://${lab.gateway}:${await mirror.start()}`;
  install = installBy(address, repository.fingerprint, lab.config.machines.subnet);
});
afterAll(async () => {
  await lab.end();
  await mirror?.stop();
  rmSync(root, { recursive: true, force: true });
});

const installed = (machine: string) =>
  lab.on(machine, "dpkg -l | awk '$1 ~ /i$/ && $2 ~ /^(kube|cri-tools|containerd)/ { print $2, $3 }'");

test("refuses a signing key with an unexpected fingerprint before anything is installed", async () => {
  const other = "DE15 B144 86CD 377B 9E87 6E1A 2346 54DA 9A29 6436";
  lab.configure({ cluster: { install: { ...install, keyFingerprint: other } } });
  const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
  expect(status, output).not.toBe(0);
  const keyUrl = `http://packages.test/k8s/v${minor}/deb/Release.key`;
  expect(output).toMatch(new RegExp(`error: .* ${keyUrl} .*unexpected fingerprint: ${install.keyFingerprint}`));
  expect(output).toContain(`expected: ${other.replaceAll(" ", "")}`);
  for (const machine of lab.controlPlanes) {
    expect(await installed(machine)).toBe("");
    expect(await lab.on(machine, "ls /etc/apt/sources.list.d /etc/apt/keyrings")).not.toContain("kubeadm-ha");
  }
});

test("refuses a signing key that has expired everywhere, and reports its date and the install.keyUrl setting", async () => {
  renameSync(extendedKey, `${extendedKey}.hidden`);
  onTestFinished(() => renameSync(`${extendedKey}.hidden`, extendedKey));
  lab.configure({ cluster: { install: { ...install, keyUrl: "http://packages.test/expired.key" } } });
  const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
  expect(status, output).not.toBe(0);
  expect(output).toMatch(
    /error: the signing key of .* at http:\/\/packages.test\/expired.key expired on 2024-01-02\n.*\n.*install\.keyUrl/,
  );
});

test("waits while another process holds the package manager's lock", async () => {
  const machines = lab.config.machines.controlPlanes.map((machine: Any, i: number) => ({
    ...machine,
    zone: `zone-${i + 1}`,
    region: "lab",
    labels: { "example.com/rack": `r${i + 1}` },
    providerId: `lab:///zone-${i + 1}/${machine.name}`,
  }));
  lab.configure({ machines: { controlPlanes: machines }, cluster: { install, cloudProvider: "external" } });
  // cp-3 already has the repository from an earlier manual installation, with a key that has since expired.
  const expiredKey = readFileSync(join(root, "expired.key"), "utf8");
  await lab.on(
    "cp-3",
    `cat >/usr/share/keyrings/theirs.asc <<'KEY'\n${expiredKey}\nKEY
     echo 'deb [signed-by=/usr/share/keyrings/theirs.asc] http://packages.test/k8s/v${minor}/deb/ /' \
       >/etc/apt/sources.list.d/kubernetes.list`,
  );
  // Lock the whole file with fcntl(2), as dpkg does.
  const lock = `use Fcntl; open(F, ">>", "/var/lib/dpkg/lock-frontend"); my $l = pack("s s x!8 q q i", F_WRLCK, 0, 0, 0, 0); fcntl(F, F_SETLK, $l) or die; sleep 600`;
  await lab.on("cp-2", `perl -e '${lock}' </dev/null >/dev/null 2>&1 & echo $! >/run/holder`);
  await lab.on("cp-2", "kill -0 $(cat /run/holder)");
  const up = lab.start("up", "--yes", "--skip-preview");
  await poll("cp-2 to wait", 300, () => {
    expect(up.output).toMatch(
      /cp-2-(?:prepare|stage).*waiting for the package manager's lock: .*held by process \d+ \(perl\)/,
    );
  });
  expect(await installed("cp-2")).toBe("");
  await lab.on("cp-2", "kill $(cat /run/holder)");
  const { status, output } = await up.ended;
  expect(status, output).toBe(0);
  expect(output.slice(output.indexOf("Diagnostics:"))).toContain(
    "warning: the cluster needs a cloud controller manager",
  );
  await lab.up("--expect-no-changes");
});

describe("machines", () => {
  test.each(lab.controlPlanes)("%s has the right package versions on hold, and no bundle files", async (machine) => {
    expect((await installed(machine)).trim().split("\n").sort()).toEqual([
      "containerd.io 2.3.7-1~debian.12~bookworm",
      "cri-tools 1.36.0-1.1",
      `kubeadm ${kubernetes}-1.10`,
      `kubectl ${kubernetes}-1.10`,
      `kubelet ${kubernetes}-1.10`,
      "kubernetes-cni 1.8.0-1.1",
    ]);
    const upgrade = await lab.on(machine, "apt-get -s dist-upgrade");
    expect(upgrade).toMatch(/kept back:\n\s+containerd\.io kubeadm kubectl kubelet\n/);
    expect(await lab.on(machine, "ls /usr/local/bin")).toBe("etcdctl\netcdutl\n");
    expect(await lab.on(machine, "readlink /proc/$(pidof kubelet)/exe")).toBe("/usr/bin/kubelet\n");
  });

  test("the Kubernetes and Debian packages were downloaded through the proxy", () => {
    expect(mirror.requests.filter((line) => line.includes(`packages.test/k8s/v${minor}/deb/`)).length).toBeGreaterThan(
      0,
    );
    expect(mirror.requests.filter((line) => line.includes("debian.org")).length).toBeGreaterThan(0);
  });
});

test("the load balancer also downloads HAProxy through the proxy", async () => {
  await lab.on("lb-1", "systemctl stop haproxy && dpkg --purge haproxy");
  const before = mirror.requests.length;
  await lab.up("--replace", await lab.urn("lb-1-configure"));
  expect(mirror.requests.slice(before).filter((line) => /debian\.org.*\/haproxy_/.test(line))).toHaveLength(1);
});

describe("Nodes with an external cloud provider", () => {
  test("have topology labels and provider IDs, and wait for the cloud controller manager", async () => {
    const { items } = await lab.get("nodes");
    const found = items.map(({ metadata: { labels }, spec }: Any) => ({
      zone: labels["topology.kubernetes.io/zone"],
      region: labels["topology.kubernetes.io/region"],
      rack: labels["example.com/rack"],
      providerId: spec.providerID,
      waits: spec.taints.some(({ key }: Any) => key === "node.cloudprovider.kubernetes.io/uninitialized"),
    }));
    expect(found).toEqual(
      [1, 2, 3].map((i) => ({
        zone: `zone-${i}`,
        region: "lab",
        rack: `r${i}`,
        providerId: `lab:///zone-${i}/cp-${i}`,
        waits: true,
      })),
    );
    // The cloud controller manager would remove this taint after it initializes a Node.
    await lab.kubectl(["taint", "nodes", "--all", "node.cloudprovider.kubernetes.io/uninitialized-"]);
  });

  isWhole(lab);
});

test("a new worker gets its pool's packages through the proxy, and joins with its pool's kubelet settings", async () => {
  const pool = { name: "storage", kubelet: { maxPods: 42 }, extraPackages: ["lsscsi"] };
  lab.configure({ machines: { workerPools: [{ ...pool, machines: [lab.another("worker-1", 21)] }] } });
  await lab.up();
  expect(mirror.requests.filter((line) => /debian\.org.*\/lsscsi_/.test(line))).toHaveLength(1);
  await lab.on("worker-1", "command -v lsscsi");
  expect((await lab.get("node/worker-1")).status.capacity.pods).toBe("42");
});

// These tests reuse the load balancer's machine as a spare machine.
describe("installing etcd from its release archive", () =>
  installsEtcd(lab, "lb-1", root, () => ({ mirror, proxy: address })));
describe("installing with dnf", () => installsByDnf(lab, "lb-1", () => address));

// Returns changed `install` settings: one more CIDR in noProxy, and one registry mirror fewer.
const changed = () => ({
  ...install,
  proxy: { http: address, noProxy: [lab.config.machines.subnet, "192.0.2.0/24"] },
  registryMirrors: { "registry.k8s.io": address },
});
const proxied = (machine: string) => lab.on(machine, "systemctl show --property=Environment containerd");
const ghcr = "/etc/containerd/certs.d/ghcr.io/hosts.toml";

test("rolls back and stops at the first control-plane node if containerd does not start with a change", async () => {
  const before = await Promise.all(lab.controlPlanes.map(startedAt));
  const dropIn = "/etc/systemd/system/containerd.service.d/99-refuses.conf";
  const refuses =
    "[Service]\nExecStartPre=/bin/sh -c '! grep -q 192.0.2 /etc/systemd/system/containerd.service.d/kubeadm-ha-proxy.conf'\n";
  await lab.on("cp-1", `cat >${dropIn} && systemctl daemon-reload`, { input: refuses });
  lab.configure({ cluster: { install: changed() } });
  const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
  await lab.on("cp-1", `rm ${dropIn} && systemctl daemon-reload`);
  expect(status, output).not.toBe(0);
  expect(output).toContain("error: the container runtime on cp-1 did not become healthy");
  expect(await proxied("cp-1")).not.toContain("192.0.2");
  expect(await lab.on("cp-1", `cat ${ghcr}`)).toContain(address);
  expect(await Promise.all(lab.controlPlanes.slice(1).map(startedAt))).toEqual(before.slice(1));
  await lab.kubectl(["wait", "--for=condition=Ready", "--timeout=60s", "nodes", "--all"], { deadline: 70 });
});

test("the next up rolls out the change one node at a time, without downloading the installed packages", async () => {
  await mirror.stop();
  const output = await lab.up();
  expect(output).toContain(`Kubernetes ${kubernetes} and containerd.io packages are already installed`);
  const times: number[] = [];
  for (const machine of lab.controlPlanes) {
    expect(await proxied(machine)).toContain("192.0.2.0/24");
    expect(await lab.on(machine, `test ! -e ${ghcr} && echo gone`)).toBe("gone\n");
    // kubeadm would copy any proxy variables from its environment into the manifests.
    expect(await lab.on(machine, "grep -il http_proxy /etc/kubernetes/manifests/* || true")).toBe("");
    times.push(await startedAt(machine));
  }
  expect(times, "containerd must restart in node order").toEqual([...times].sort((a, b) => a - b));
});

/** Returns containerd's start time, in microseconds since the boot of the host that all lab machines share. */
async function startedAt(machine: string): Promise<number> {
  return Number(await lab.on(machine, "systemctl show --value --property=ExecMainStartTimestampMonotonic containerd"));
}
