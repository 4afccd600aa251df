import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { renderBackupFiles } from "../../components/backup/files";
import { removeContainer } from "../support/cluster/container";
import { fingerprint, labEnvironment, root } from "../support/place";
import { type Ended, output, poll, run } from "../support/process";

// What care for etcd's data does with a real etcd: three members in one container, no cluster. What several machines do
// together is in e2e/backup.test.ts.
const container = `test-snapshots-${fingerprint(root)}`;
let env: NodeJS.ProcessEnv;
let engine: string;

const on = (script: string, input?: string): Promise<Ended> =>
  run([engine, "exec", "-i", container, "bash", "-euo", "pipefail", "-c", script], { env, input, deadline: 240 });
/** A script that has to succeed. */
const does = async (script: string, input?: string): Promise<string> => {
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
  await does("cp -r /from /c && cp -r /cli /c/cli && mkdir /c/input && bash /t/etcd.sh begin");
  await poll("etcd", 60, () => does(`${etcd} endpoint health --cluster`));
});
afterAll(() => removeContainer((...args) => output([engine, ...args], { env }), container));

test("an etcd that is full takes writes again: its members are defragmented one after the other, the leader last", async () => {
  await does(`head -c 900000 /dev/urandom >/tmp/value
    for i in {1..60}; do ${etcd} put filler </tmp/value >/tmp/said 2>&1 || break; done
    grep 'database space exceeded' /tmp/said`);
  const leader = await does(`for n in 1 2 3; do ${etcd} --endpoints=https://127.0.0.$n:2379 endpoint status; done |
    awk -F, '/, true, false, / { print $1 }'`);
  const said = await does(step("defrag.sh"));
  const order = [...said.matchAll(/^(etcd-\d): \d+ MiB, now \d+ MiB$/gm)].map(([, name]) => name);
  expect(order).toHaveLength(3);
  expect(`https://127.0.0.${order[2].slice(-1)}:2379`).toBe(leader.trim());
  expect(said).toContain("etcd takes writes again");
  await does(`${etcd} put late 1`);
});

test("one member goes on alone, but never while there is a quorum; former ones that come back end by themselves", async () => {
  const refused = await on(step("survive.sh"));
  expect(refused.status).toBe(1);
  expect(refused.output).toContain("error: etcd has a quorum: ");
  await does("pkill -9 -f 'name=etcd-[23] '");
  await does(step("survive.sh"));
  expect(await does(`${etcd} get late --print-value-only`)).toBe("1\n");
  await does("for n in 2 3; do setsid bash /t/etcd.sh member $n >/dev/null 2>&1 </dev/null & done");
  await poll("the others to end", 60, () => does("! pgrep -f 'name=etcd-[23] '"));
  expect(await does("grep -l 'permanently removed from the cluster' /tmp/etcd-*.log")).toBe(
    "/tmp/etcd-2.log\n/tmp/etcd-3.log\n",
  );
  expect((await does(`${etcd} member list`)).trim().split("\n")).toHaveLength(1);
});

test("a backup is what etcd goes back to, with revisions that nobody has seen; one of another cluster is refused", async () => {
  const files = renderBackupFiles({ directory: "/backups", keep: 1 }, { withPki: false, way: ["preinstalled"] });
  await does(
    "mkdir -p /etc/kubeadm-ha/backup && cat >/etc/kubeadm-ha/backup/settings",
    `${files["snapshots/settings"]}NAME=etcd-1\n`,
  );
  await does(`${etcd} put early 1; ${step("backup.sh")}; sleep 1; ${step("backup.sh")}`);
  expect((await does(step("backup.sh list"))).trim().split("\n")).toHaveLength(2);
  await does(`${etcd} put after 1; ${etcd} del early`);
  const backup = "/var/lib/kubeadm-ha/restore/backup.tar.gz";
  await does(`mkdir -p ${backup.replace(/\/[^/]*$/, "")}; cp /backups/*.gz ${backup}`);

  await does(step("restore.sh room 1000"));
  expect((await on(step(`restore.sh room ${10 ** 15}`))).output).toContain("make room; nothing was changed");

  await does(`cp ${pki}/ca.crt /tmp/ca.crt; echo >>${pki}/ca.crt`);
  const refused = await on(step("restore.sh check"));
  expect(refused.output).toMatch(/error: the backup is of another cluster, whose etcd CA has SHA-256: /);
  await does(`cp /tmp/ca.crt ${pki}/ca.crt`);

  const member = (await run([engine, "exec", container, "bash", "/c/cli/restore/restore.sh", "check"], { env })).stdout;
  expect(member).toBe("etcd-1=https://127.0.0.1:2380\n");
  for (const phase of ["stop", `put ${member.trim()} token ${Date.now() * 1000}`, "serve", "act"])
    await does(step(`restore.sh ${phase}`));
  expect(await does(`${etcd} get --prefix '' --keys-only | grep -E 'early|after'`)).toBe("early\n");
  const { header } = JSON.parse((await does(`${etcd} get early -w json`)).trim());
  expect(header.revision).toBeGreaterThan(1_000_000_000);
});
