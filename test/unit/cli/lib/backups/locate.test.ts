import { afterEach, expect, test, vi } from "vitest";
import { recoveredConfig } from "../../../../../cli/init/from-backup";
import { findBackup } from "../../../../../cli/lib/backups/locate";
import { standalone } from "../../../../../cli/lib/facts/collect";
import type { Any } from "../../../../support/model";
import { Sandbox } from "../../../../support/shell/sandbox";

afterEach(() => void vi.unstubAllEnvs());

/** `time` is DDTHHMM in January 2026. */
const file = (machine: number, time: string, revision: number | string) =>
  `cp-${machine}-202601${time}00Z-r${revision}.tar.gz`;
const url = "s3://backups/prod";
const machines = ["cp-1", "cp-2"].map((name) => ({ name, role: "control-plane", ssh: { host: name, user: "root" } }));

/** Puts each of `local` on the machine in its name, and `copies` below `url`. The API is down. */
function store(local: string[], copies: string[] = []): Sandbox {
  const sandbox = new Sandbox({
    ssh: `echo '== kubeadm-ha'; grep -q creationTimestamp || cat $there/$(grep -o 'cp-[12]' <<<"$*" | head -n 1)`,
    rclone: `cd "$there/\${*: -1}" || exit 3
      for name in *; do
        if [ -d $name ]; then [[ $* == *--files-only* ]] || echo '{"Name":"'$name'","Size":-1,"IsDir":true}'
        else echo '{"Name":"'$name'","Size":1,"IsDir":false}'; fi
      done | paste -sd, | sed 's/.*/[&]/'`,
  });
  for (const { name } of machines)
    sandbox.write(name, local.flatMap((each) => (each.startsWith(name) ? `file 1 /${each}\n` : [])).join(""));
  for (const path of copies) sandbox.write(`copy:backups/prod/${path}`, "");
  vi.stubEnv("PATH", `${sandbox.there}/bin:${process.env.PATH}`);
  return sandbox;
}

const find = async (wanted: string, copyTo = url) =>
  (await findBackup(wanted, wanted.startsWith("s3:") ? undefined : ({ machines, copyTo: { url: copyTo } } as Any)))
    .name;

test.each(["latest", "cp-1", "remote", url])("%s never chooses a marked backup, but its name does", async (wanted) => {
  const [good, ...marked] = [
    file(1, "01T0000", 5),
    file(1, "02T0000", "6-no-leader"),
    file(1, "03T0000", "7-before-restore"),
  ];
  store([good, ...marked], [good, ...marked]);
  expect(await find(wanted)).toBe(good);
  for (const name of marked) expect([await find(name), await find(`${url}/${name}`)]).toEqual([name, name]);
  store(marked, marked);
  await expect(find(wanted)).rejects.toThrow(marked[1]);
});

test.each(["latest", "cp-2", "remote", url])("%s is refused if an earlier backup has more data", async (wanted) => {
  const files = [file(1, "01T0000", 900_000), file(2, "01T0605", 1200)];
  store(files, files);
  await expect(find(wanted)).rejects.toThrow(new RegExp(`${files[1]}.*${files[0]}`));
});

test.each([
  ["the highest revision of one round", [file(1, "01T0601", 905), file(2, "01T0609", 900), file(2, "01T0009", 7)]],
  ["a backup from after a restore", [file(1, "02T0000", 1.7e15), file(1, "01T0600", 500), file(2, "01T0000", 9000)]],
])("latest chooses %s", async (_, files) => {
  store(files, files);
  expect(await find("latest")).toBe(files[0]);
});

test("a revision that decreases on one machine is refused within a round too", async () => {
  const files = [file(1, "01T0000", 1.7e15), file(1, "01T0010", 500)];
  store(files, files);
  await expect(find("latest")).rejects.toThrow(files[0]);
});

test("the copies of a cluster from init --backup are never chosen for the original cluster", async () => {
  const cluster = {
    controlPlaneEndpoint: "a:6443",
    schedulable: true,
    certificates: { mode: "kubeadm" },
    backup: { copyTo: { url: `${url}/` } },
  };
  const files = { "encryption.yaml": "resources: [{ resources: [secrets], providers: [{ identity: {} }] }]" };
  const opened: Any = { files, settings: { config: { cluster, machines: { controlPlanes: [] } } } };
  const found: Any = {
    controlPlanes: [{ hostname: "cp-1", host: "192.0.2.11", user: "root", addresses: [] }],
    workers: [],
    loadBalancers: [],
    etcd: [],
  };
  vi.setSystemTime("2026-01-02T00:00:00Z");
  const own = `${recoveredConfig(opened, found, cluster).cluster.backup.copyTo.url}`;
  vi.useRealTimers();
  const [source, rehearsed, later] = [file(1, "01T0000", 9), file(1, "03T0000", 1.7e15), file(2, "04T0000", 99)];

  store([], [source, later]);
  expect(await find("latest", own)).toBe(source);

  const copy = `${own.slice(url.length)}/${rehearsed}`;
  store([], [source, copy]);
  expect([await find("latest"), await find("latest", own), await find(own)]).toEqual([source, rehearsed, rehearsed]);
  // Without a stack, a rehearsal looks like a real recovery.
  await expect(find(url)).rejects.toThrow(new RegExp(`${url}/${source}.*${own}/${rehearsed}`));
  store([], [source, copy, later]);
  expect(await find(url)).toBe(later);
});

test("a machine without backup settings lists its marked backups", () => {
  const sandbox = new Sandbox({});
  const names = [file(1, "02T0000", "7-before-restore"), file(1, "01T0000", "6-no-leader")];
  for (const name of names) sandbox.write(`var/backups/kubeadm-ha/${name}`, "");
  const script = standalone("cli/backup/list.sh").replaceAll(/\/(var|etc)\//g, `${sandbox.there}$&`);
  const { stdout } = sandbox.run(["-c", script, "-", "cp-1"], { timeout: 30_000 });
  expect(stdout).toMatch(new RegExp(`FILE\n\\w+ +7 .*${names[0]}\n\\w+ +6 .*${names[1]}\n$`));
});
