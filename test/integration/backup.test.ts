import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { renderBackupFiles } from "../../components/backup/files";
import { removeContainer } from "../support/cluster/container";
import { fingerprint, labEnvironment, root } from "../support/place";
import { type Ended, output, poll, run } from "../support/process";

// Runs the defrag, backup and restore scripts against a real etcd: three members in one container, without Kubernetes.
// e2e/backup.test.ts covers the steps that involve several machines.
const container = `test-snapshots-${fingerprint(root)}`;
let env: NodeJS.ProcessEnv;
let engine: string;

const on = (script: string, input?: string): Promise<Ended> =>
  run([engine, "exec", "-i", container, "bash", "-euo", "pipefail", "-c", script], { env, input, deadline: 240 });
/** Runs a script in the container and returns its output. Fails the test if the script fails. */
const mustRun = async (script: string, input?: string): Promise<string> => {
  const { status, output } = await on(script, input);
  expect(status, output).toBe(0);
  return output;
};
const folders = { defrag: "cli/defrag", survive: "cli/restore", restore: "cli/restore", backup: "backup" };
const step = (command: string) => `bash /c/${folders[command.split(".")[0]]}/${command}`;
const pki = "/etc/kubernetes/pki/etcd";
const etcd = `etcdctl --cacert=${pki}/ca.crt --cert=${pki}/healthcheck-client.crt --key=${pki}/healthcheck-client.key`;

beforeAll(async () => {
  env = { ...process.env, ...(await labEnvironment("lab")) };
  const facts = JSON.parse(readFileSync(env.KUBEADM_HA_LAB ?? "", "utf8"));
  engine = facts.engine;
  await removeContainer((...args) => output([engine, ...args], { env }), container).catch(() => {});
  const volumes = [
    `${join(root, "test/integration/backup")}:/t:ro`,
    `${join(root, "components")}:/from:ro`,
    `${join(root, "cli")}:/cli:ro`,
  ];
  const mounts = [...volumes, `${facts.bundle.path}/bin:/e:ro`].flatMap((volume) => ["-v", volume]);
  const path = "PATH=/usr/local/bin:/e:/usr/sbin:/usr/bin:/sbin:/bin";
  await output(
    [engine, "run", "-d", "--network=none", "--name", container, "-e", path, ...mounts, facts.image, "sleep", "3600"],
    { env },
  );
  await mustRun("cp -r /from /c && cp -r /cli /c/cli && mkdir /c/input && bash /t/etcd.sh begin");
  await poll("etcd", 60, () => mustRun(`${etcd} endpoint health --cluster`));
});
afterAll(() => removeContainer((...args) => output([engine, ...args], { env }), container));

test("defrag makes a full etcd accept writes again, and defragments the leader last", async () => {
  await mustRun(`head -c 900000 /dev/urandom >/tmp/value
    for i in {1..60}; do ${etcd} put filler </tmp/value >/tmp/put.log 2>&1 || break; done
    grep 'database space exceeded' /tmp/put.log`);
  const leader = await mustRun(`for n in 1 2 3; do ${etcd} --endpoints=https://127.0.0.$n:2379 endpoint status; done |
    awk -F, '/, true, false, / { print $1 }'`);
  const printed = await mustRun(step("defrag.sh"));
  const order = [...printed.matchAll(/^(etcd-\d): \d+ MiB before, now \d+ MiB$/gm)].map(([, name]) => name);
  expect(order).toHaveLength(3);
  expect(`https://127.0.0.${order[2].slice(-1)}:2379`).toBe(leader.trim());
  expect(printed).toContain("accepts writes again");
  await mustRun(`${etcd} put late 1`);
});

const library = (code: string) => `. /c/shell/load.sh; load shell/etcd/client shell/etcd/secrets; ${code}`;

test("finds the key of each Secret across pages, and reads values only where the key changes", async () => {
  const special = { 20: "key-10", 21: "key" };
  const all = Array.from({ length: 700 }, (_, i) => [
    special[i] ?? (i < 400 ? "key-1" : i < 520 ? "key-2" : "identity"),
    `a/s-${1000 + i}`,
  ]);
  const value = (key) =>
    key === "identity" ? "k8s\\x00\\nk8s:enc:x:v1:fake:" : `k8s:enc:secretbox:v1:${key}:\\xff\\n`;
  for (let i = 0; i < all.length; i += 100) {
    const puts = all.slice(i, i + 100).map(([key, name]) => `put /registry/secrets/${name} "${value(key)}"\n`);
    await mustRun(`${etcd} txn`, `\n${puts.join("")}\n\n`);
  }
  const { stdout } = await on(library('logging() { echo "$*" >>/tmp/calls; etcd_ctl "$@"; }; secrets_list logging'));
  expect(stdout).toBe(all.map((words) => `${words.join(" ")}\n`).join(""));
  expect(await mustRun("grep -c fields /tmp/calls")).toBe("3\n");
});

test.each(["keys-only", "fields"])("a failed read of Secrets (%s) is not an empty result", async (word) => {
  expect(
    (await on(library(`failing() { [[ $* != *${word}* ]] && etcd_ctl "$@"; }; secrets_keys failing`))).status,
  ).toBe(1);
});

test("recovery from one survivor requires a lost quorum, and removed members exit when they restart", async () => {
  const refused = await on(step("survive.sh"));
  expect(refused.status).toBe(1);
  expect(refused.output).toContain("error: etcd still has quorum");
  const hasLeader = library("load shell/backup/save; backup_has_leader");
  await mustRun(hasLeader);
  await mustRun("pkill -9 -f 'name=etcd-[23] '");
  expect((await on(hasLeader)).status).toBe(1);
  const revision = await mustRun(step("restore.sh revision"));
  expect(revision).toMatch(/^[1-9]\d*\n$/);
  await mustRun("systemctl stop etcd");
  expect(await mustRun(step("restore.sh revision"))).toBe(revision);
  // After a restart without a quorum, the member answers no client.
  await mustRun("systemctl start --no-block etcd");
  await poll("etcd's metrics", 60, () => mustRun("curl -fsS http://127.0.0.1:2381/metrics >/dev/null"));
  expect(await mustRun(step("restore.sh revision"))).toBe(revision);
  await mustRun(step("survive.sh"));
  expect(await mustRun(`${etcd} get late --print-value-only`)).toBe("1\n");
  await mustRun("for n in 2 3; do setsid bash /t/etcd.sh member $n >/dev/null 2>&1 </dev/null & done");
  await poll("the removed members to exit", 60, () => mustRun("! pgrep -f 'name=etcd-[23] '"));
  expect(await mustRun("grep -l 'permanently removed from the cluster' /tmp/etcd-*.log")).toBe(
    "/tmp/etcd-2.log\n/tmp/etcd-3.log\n",
  );
  expect((await mustRun(`${etcd} member list`)).trim().split("\n")).toHaveLength(1);
});

test("restore returns etcd to the backup at a higher revision, and rejects another cluster's backup", async () => {
  const files = renderBackupFiles(
    { directory: "/backups", keep: 1 },
    { withPki: false, installArgs: ["preinstalled"] },
  );
  await mustRun(
    "mkdir -p /etc/kubeadm-ha/backup && cat >/etc/kubeadm-ha/backup/settings",
    `${files["snapshots/settings"]}NAME=etcd-1\n`,
  );
  await mustRun(`${etcd} put early 1; ${step("backup.sh")}; sleep 1; ${step("backup.sh")}`);
  expect((await mustRun(step("backup.sh list"))).trim().split("\n")).toHaveLength(2);
  await mustRun(`${etcd} put after 1; ${etcd} del early`);
  const backup = "/var/lib/kubeadm-ha/restore/backup.tar.gz";
  await mustRun(`mkdir -p ${backup.replace(/\/[^/]*$/, "")}; cp /backups/*.gz ${backup}`);

  await mustRun(step("restore.sh check-space 1000"));
  const tooLarge = await on(step(`restore.sh check-space ${10 ** 15}`));
  expect(tooLarge.output).toMatch(/error: .* has \d+ MiB free.*nothing was changed/s);

  await mustRun(`cp ${pki}/ca.crt /tmp/ca.crt; echo >>${pki}/ca.crt`);
  const refused = await on(step("restore.sh check"));
  expect(refused.output).toMatch(/error: .*different etcd CA.*SHA-256/);
  await mustRun(`cp /tmp/ca.crt ${pki}/ca.crt`);

  const member = (await run([engine, "exec", container, "bash", "/c/cli/restore/restore.sh", "check"], { env })).stdout;
  expect(member).toBe("etcd-1=https://127.0.0.1:2380\n");
  for (const phase of [
    "stop",
    `replace-data ${member.trim()} token ${Date.now() * 1000}`,
    "start-etcd",
    "start-controllers",
  ])
    await mustRun(step(`restore.sh ${phase}`));
  expect(await mustRun(`${etcd} get --prefix '' --keys-only | grep -E 'early|after'`)).toBe("early\n");
  const { header } = JSON.parse((await mustRun(`${etcd} get early -w json`)).trim());
  expect(header.revision).toBeGreaterThan(1_000_000_000);
});
