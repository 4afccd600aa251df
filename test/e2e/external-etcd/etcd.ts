import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll, run } from "../../support/process";
import { hasVoters } from "../cluster/members";

const pki = "/etc/kubernetes/pki";

/** A non-default value for each etcd setting. */
export const tuned = {
  heartbeatInterval: 200,
  electionTimeout: 2000,
  quotaBackendBytes: 4 * 2 ** 30,
  autoCompactionMode: "periodic",
  autoCompactionRetention: "8h",
  snapshotCount: 5000,
  dataDir: "/var/lib/kubernetes-etcd",
  extraArgs: { "max-snapshots": "3" },
};

/** Tests the setup of an external etcd and of the API servers that use it. */
export function hasEtcd(lab: Lab): void {
  test("etcd accepts the API servers' client certificate, and rejects clients without a certificate", async () => {
    const urls = await clientUrls(lab, lab.etcdMachines);
    const etcdctl = `etcdctl --endpoints=${urls.join(",")} --command-timeout=5s --cacert=${pki}/etcd/ca.crt`;
    const health = (certificate: string) => lab.on("cp-1", `${etcdctl} endpoint health ${certificate} 2>&1 || true`);
    const client = `--cert=${pki}/apiserver-etcd-client.crt --key=${pki}/apiserver-etcd-client.key`;
    expect((await health(client)).match(/is healthy/g)).toHaveLength(lab.etcdMachines.length);
    expect(await health("")).not.toContain("is healthy");
    const curl = `curl -sS --max-time 5 --cacert ${pki}/etcd/ca.crt`;
    // With TLS 1.3, the server rejects the client after the client has finished its handshake. curl's error message
    // therefore depends on timing.
    for (const url of urls) {
      expect(await lab.on("cp-1", `${curl} ${client.replaceAll("=", " ")} ${url}/health`)).toContain('"health":"true"');
      expect(await lab.on("cp-1", `${curl} ${url}/health 2>&1 || true`)).toMatch(/^curl: \(\d+\)/);
    }
  });

  test("every API server uses all etcd endpoints, no etcd pod runs, and no machine has the etcd CA key", async () => {
    await servesAllEndpoints(lab, lab.etcdMachines);
    const { items } = await lab.get("pods", "-n=kube-system", "-l=component=etcd");
    expect(items).toEqual([]);
    for (const machine of lab.machines)
      expect(await lab.on(machine, `find /etc /var/lib -path '*etcd/ca.key'`), machine).toBe("");
  });

  test("etcd machines have no kubelet or container runtime, and are not Nodes", async () => {
    for (const machine of lab.etcdMachines)
      expect(await lab.on(machine, "command -v kubelet containerd kubeadm || true"), machine).toBe("");
    const { items } = await lab.get("nodes");
    expect(items.map((node: Any) => node.metadata.name)).toEqual(expect.not.arrayContaining(lab.etcdMachines));
  });

  test("every member runs with the configured flags and data directory", async () => {
    for (const machine of lab.etcdMachines) {
      const command = await lab.on(machine, "tr '\\0' '\\n' </proc/$(pgrep -x etcd)/cmdline");
      expect(command.split("\n"), machine).toEqual(
        expect.arrayContaining([
          "--heartbeat-interval=200",
          "--election-timeout=2000",
          `--quota-backend-bytes=${4 * 2 ** 30}`,
          "--auto-compaction-mode=periodic",
          "--auto-compaction-retention=8h",
          "--snapshot-count=5000",
          "--max-snapshots=3",
        ]),
      );
      expect(
        await lab.on(machine, `stat -c %a ${tuned.dataDir} && ls ${tuned.dataDir}; ls -A /var/lib/etcd || true`),
      ).toBe("700\nmember\n");
    }
  });

  test("a second update changes nothing", async () => {
    await lab.up("--expect-no-changes");
  });
}

/** Writes a ConfigMap. Uses `apply` so that it can be retried, because a write can succeed and lose its response. */
const write = (lab: Lab, value: string) =>
  lab.kubectl(["--request-timeout=5s", "apply", "--server-side", "-f", "-"], {
    input: JSON.stringify({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: `written-${value}`, namespace: "default" },
    }),
  });

/** Tests the cluster while etcd members are down. */
export function survivesWithout(lab: Lab): void {
  const [first, second] = lab.etcdMachines;
  const start = (name: string) => lab.engine("container", "start", lab.container(name));

  test("tolerates one failed member of three, is not ready with two, and recovers when one returns", async () => {
    await lab.kill(first);
    await poll("a write to succeed with one member down", 20, () => write(lab, "without-one"));

    await lab.kill(second);
    await poll("/readyz to report the etcd failure", 30, async () => {
      const server = await lab.on(
        "cp-1",
        `curl -sk --max-time 10 "https://$(hostname -i):6443/readyz?verbose" || true`,
      );
      expect(server).toMatch(/\[-\]etcd/);
    });
    const { status } = await run(lab.kubectlCommand(["--request-timeout=5s", "create", "configmap", "lost"]));
    expect(status, "a write fails without quorum").not.toBe(0);

    await start(second);
    await poll("the cluster to recover", 90, () => write(lab, "with-two-again"));
    await start(first);
    await poll("all members to be healthy voting members", 90, () => hasVoters(lab, lab.etcdMachines));
  });
}

/** Tests membership changes: from three members, one of them permanently lost, to five, and back to three. */
export function changesEtcd(lab: Lab): void {
  const [first, lost, third] = lab.etcdMachines;
  const three = [first, third, "etcd-4"];
  const five = [...three, "etcd-5", "etcd-6"];
  const listed = (names: string[]) => lab.configured.etcd.filter(({ name }: Any) => names.includes(name));
  const signal = (name: string) =>
    Promise.all([first, third].map((machine) => lab.on(machine, `pkill -${name} -x etcd`)));

  test("grows from three to five members while removing a lost member, and the new members get the data", async () => {
    const before = await identity(lab);
    await lab.lose(lost);
    const more = ["etcd-4", "etcd-5", "etcd-6"].map((name, i) => lab.another(name, 24 + i));
    lab.configure({ machines: { etcd: [...listed(five), ...more] } });
    await lab.up();
    await hasVoters(lab, five);
    await servesAllEndpoints(lab, five);
    const after = await identity(lab);
    expect(after).toMatchObject({ cluster: before.cluster, uid: before.uid });
    // The remaining members keep their IDs.
    expect(pick(after.members, [first, third])).toEqual(pick(before.members, [first, third]));
    for (const { name } of more)
      expect(await lab.etcd(name, "get", "--consistency=s", "/registry/namespaces/kube-system"), name).toMatchObject({
        count: 1,
      });
  });

  test("shrinking to three waits while two of five members are frozen, and continues when they return", async () => {
    const before = await identity(lab);
    await signal("STOP");
    lab.configure({ machines: { etcd: listed(three) } });
    const up = lab.start("up", "--yes", "--skip-preview");
    try {
      await poll("a write to succeed with two of five members frozen", 60, () => write(lab, "without-two"));
      await poll("the quorum check to report its counts", 180, () => {
        expect(up.output).toMatch(
          /waiting for etcd to have quorum without .*\b2 of the 4 remaining .* healthy, quorum needs 3, learners: 0/,
        );
      });
      const { members } = await lab.etcd("etcd-4", "member", "list");
      expect(members.map(({ name }: Any) => name).sort()).toEqual([...five].sort());
    } finally {
      await signal("CONT");
    }
    const { status, output } = await up.ended;
    expect(status, output).toBe(0);
    await hasVoters(lab, three);
    await servesAllEndpoints(lab, three);
    expect(await identity(lab)).toEqual({ ...before, members: pick(before.members, three) });
  });
}

const pick = (all: Record<string, string>, names: string[]) =>
  Object.fromEntries(names.map((name) => [name, all[name]]));

/** Asserts that `--etcd-servers` of every API server lists exactly these members. */
export async function servesAllEndpoints(lab: Lab, names: string[]): Promise<void> {
  const { items } = await lab.get("pods", "-n=kube-system", "-l=component=kube-apiserver");
  const servers = items.map(({ spec }: Any) =>
    spec.containers[0].command.find((word: string) => word.startsWith("--etcd-servers=")),
  );
  const all = `--etcd-servers=${(await clientUrls(lab, names)).join(",")}`;
  expect(servers).toEqual(lab.controlPlanes.map(() => all));
}

/** Returns the client URLs that these members advertise. */
async function clientUrls(lab: Lab, names: string[]): Promise<string[]> {
  const { members } = await lab.etcd(names[0], "member", "list");
  const byName = Object.fromEntries(members.map(({ name, clientURLs }: Any) => [name, clientURLs[0]]));
  return names.map((name) => byName[name]);
}

/** Returns the member IDs, and the IDs that change only if the cluster is created again. */
export async function identity(lab: Lab): Promise<{ cluster: string; uid: string; members: Record<string, string> }> {
  const { header, members } = await lab.etcd(lab.etcdMachines[0], "member", "list");
  const { metadata } = await lab.get("namespace", "kube-system");
  return {
    cluster: String(header.cluster_id),
    uid: metadata.uid,
    members: Object.fromEntries(members.map(({ name, ID }: Any) => [name, String(ID)])),
  };
}
