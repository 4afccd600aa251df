import { once } from "node:events";
import { connect } from "node:tls";
import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { type Answers, askMeanwhile, mostRefused } from "../../support/cluster/probe";

const policy = `apiVersion: audit.k8s.io/v1
kind: Policy
rules: [{ level: Metadata, resources: [{ resources: [namespaces], resourceNames: [default] }] }, { level: None }]
`;

const change = (lab: Lab, keys: string[], apiServer: Record<string, string>) =>
  lab.configure({
    cluster: {
      backup: {},
      extraSans: ["api.changed.example"],
      kubelet: { maxPods: 99, podLogsDir: "/var/log/pods-moved" },
      apiServer: { extraArgs: apiServer },
      security: { encryption: { keys }, audit: { policy } },
    },
  });

/** Tests configuration changes on a running cluster. The new encryption key and flags stay in place afterwards. */
export function changesSettings(lab: Lab): void {
  test("rolls out flags, audit policy, SANs, a key and kubelet settings node by node without an outage", async () => {
    await lab.kubectl(["create", "secret", "generic", "before", "--from-literal=word=first"]);
    expect(await keysInUse(lab)).toEqual(["key-1"]);
    const before = await pods(lab);

    change(lab, ["key-2", "key-1"], { "event-ttl": "2h" });
    const answers = await upMeanwhile(lab, () => lab.up());
    expect(answers.gap, failed(answers)).toBeLessThan(3);

    const after = await pods(lab);
    for (const name of lab.controlPlanes) {
      expect(await flags(lab, name), name).toContain("--event-ttl=2h");
      expect(await namesServed(lab, name), name).toContain("DNS:api.changed.example");
      expect(changed(before, after, name), "only this manifest changed").toEqual(["kube-apiserver"]);
      expect((await lab.get("node", name)).status.capacity.pods, name).toBe("99");
      await readsSecret(lab, name, "before", "first");
      await audits(lab, name);
    }
    expect(await keysInUse(lab)).toEqual(["key-2"]);
  });
}

/** Tests an invalid API server flag, and the recovery from it. Must run after `changesSettings`. */
export function refusesSettings(lab: Lab): void {
  test("an invalid API server flag stops the rollout, rolls back the first node and reports the reason", async () => {
    const before = await pods(lab);
    const undo = change(lab, ["key-2", "key-1"], { "event-ttl": "2h", "goaway-chance": "0.5" });
    let ended = { status: 0 as number | null, output: "" };
    const answers = await upMeanwhile(lab, async () => {
      ended = await lab.pulumi("up", "--yes", "--skip-preview");
    });
    undo();
    expect(ended.status).not.toBe(0);
    expect(ended.output).toContain("error: kube-apiserver on cp-1 did not become healthy");
    expect(ended.output).toContain("--goaway-chance can not be less than 0 or greater than 0.02");
    // The reason came from the custom podLogsDir, which applies to the pods that start after the previous update.
    expect(await lab.on("cp-1", "ls /var/log/pods-moved")).toContain("kube-system_kube-apiserver-cp-1_");
    expect(answers.gap, failed(answers)).toBeLessThan(3);

    const after = await pods(lab);
    for (const name of lab.controlPlanes) {
      expect(changed(before, after, name), name).toEqual([]);
      expect(await flags(lab, name), name).not.toContain("goaway-chance");
    }
    for (const name of lab.controlPlanes.slice(1))
      expect(after[name]["kube-apiserver"], "the API server was not restarted").toEqual(before[name]["kube-apiserver"]);
  });

  test("the next update succeeds with valid flags, and removes an unused encryption key", async () => {
    const before = await pods(lab);
    change(lab, ["key-2"], { "event-ttl": "2h" });
    await lab.up();
    const after = await pods(lab);
    await lab.kubectl(["create", "secret", "generic", "after", "--from-literal=word=second"]);
    for (const name of lab.controlPlanes) {
      expect(changed(before, after, name), name).toEqual([]);
      await readsSecret(lab, name, "before", "first");
      await readsSecret(lab, name, "after", "second");
      expect(await lab.on(name, "cat /etc/kubernetes/security/encryption.yaml"), name).not.toContain("key-1");
    }
    expect(await keysInUse(lab)).toEqual(["key-2"]);
  });
}

/** Runs an update while a client sends requests. Asserts that only one API server is down at a time. */
async function upMeanwhile(lab: Lab, up: () => Promise<unknown>): Promise<Answers> {
  let answers: Answers | undefined;
  const addresses = lab.controlPlanes.map((name) => addressOf(lab, name));
  const most = await mostRefused(addresses, 6443, async () => {
    // Only refused or dropped requests count. Slow responses from a busy computer are unrelated to the rollout.
    answers = await askMeanwhile(lab, up, { patience: 10_000 });
  });
  expect(most, "API servers that were down at the same time").toBe(1);
  return answers as Answers;
}

const failed = ({ asked, failures }: Answers) => `${failures.length} of ${asked} failed: ${failures.join(", ")}`;

/** Returns the names of the keys that encrypt the Secrets, from the prefix of each value in etcd. */
async function keysInUse(lab: Lab): Promise<string[]> {
  const { kvs } = await lab.etcd("cp-2", "get", "/registry/secrets/", "--prefix");
  const values: string[] = kvs.map(({ value }: Any) => Buffer.from(value, "base64").toString("latin1"));
  return [...new Set(values.map((value) => /^k8s:enc:secretbox:v1:([^:]+):/.exec(value)?.[1] ?? "none"))].sort();
}

/**
 * Returns the manifest checksum and process ID of each static pod, by node and component. Reads them on the machines,
 * because the mirror pods in the API can be a minute out of date.
 */
async function pods(lab: Lab): Promise<Record<string, Record<string, { manifest: string; process: string }>>> {
  const each =
    'for pod in $(basename -s .yaml *); do echo "$pod $(sha256sum <$pod.yaml | cut -c1-64) $(pgrep -fo "^$pod ")"; done';
  const found = lab.controlPlanes.map(async (name) => {
    const lines = (await lab.on(name, `cd /etc/kubernetes/manifests && ${each}`)).trim().split("\n");
    const components = lines.map((line) => line.split(" "));
    return [name, Object.fromEntries(components.map(([pod, manifest, process]) => [pod, { manifest, process }]))];
  });
  return Object.fromEntries(await Promise.all(found));
}

type Pods = Awaited<ReturnType<typeof pods>>;

/**
 * Returns the components whose manifest changed. Process IDs are not compared, because other components may exit and
 * restart while their API server is down.
 */
function changed(before: Pods, after: Pods, name: string): string[] {
  return Object.keys(before[name]).filter(
    (component) => before[name][component].manifest !== after[name][component].manifest,
  );
}

async function flags(lab: Lab, name: string): Promise<string> {
  return lab.on(name, "tr '\\0' ' ' </proc/$(pgrep -x kube-apiserver)/cmdline");
}

function addressOf(lab: Lab, name: string): string {
  return lab.configured.controlPlanes.find((machine: Any) => machine.name === name).address;
}

/** Returns the SANs of the certificate that an API server serves. */
async function namesServed(lab: Lab, name: string): Promise<string> {
  const socket = connect({ host: addressOf(lab, name), port: 6443, rejectUnauthorized: false });
  await once(socket, "secureConnect");
  const { subjectaltname = "" } = socket.getPeerCertificate();
  socket.destroy();
  return subjectaltname;
}

/** Asserts that this node's API server can decrypt the Secret. Bypasses the load balancer. */
async function readsSecret(lab: Lab, name: string, secret: string, word: string): Promise<void> {
  const server = `--server=https://${addressOf(lab, name)}:6443`;
  expect((await lab.get(server, "secret", secret)).data.word, name).toBe(Buffer.from(word).toString("base64"));
}

/** Asserts that this node's API server logs only the requests that the test's audit policy selects. */
async function audits(lab: Lab, name: string): Promise<void> {
  const log = "/var/log/kubernetes/audit/audit.log";
  const length = Number(await lab.on(name, `wc -l <${log}`));
  const server = `--server=https://${addressOf(lab, name)}:6443`;
  await lab.get(server, "namespace", "default");
  await lab.get(server, "namespace", "kube-system");
  const lines = (await lab.on(name, `tail -n +${length + 1} ${log}`))
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect([...new Set(lines.map(({ objectRef }) => `${objectRef.resource}/${objectRef.name}`))]).toEqual([
    "namespaces/default",
  ]);
}
