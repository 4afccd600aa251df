import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import * as pulumi from "../../../cli/lib/pulumi";
import * as ssh from "../../../cli/lib/ssh/ssh";
import * as stack from "../../../cli/lib/stack/stack";
import * as reapply from "../../../cli/restore/reapply";
import { runCli } from "../cli";
import { Elsewhere } from "./elsewhere";

export const manifests = "/etc/kubernetes/manifests";
export const archives = "/var/backups/kubeadm-ha";
export const unit = "/etc/systemd/system/etcd.service";
const ca = "the etcd CA\n";

/** A fake etcd database. It has a revision and one word of data. A real snapshot is also a multiple of 512 bytes. */
const database = (revision: number, word: string) => `${revision} ${word}\n`.padEnd(512);

const locate = `db=$there/root/var/lib/etcd/member/snap/db
runs() { [ -f $db ] && [ ! -e \${db%/*}/crashes ] &&
  { [ -f $there/root${manifests}/etcd.yaml ] || { [ -f $there/root${unit} ] && [ ! -e $there/stopped ]; }; }; }`;

export const etcdutl = `read -r revision word <"$3"
[[ $revision == [0-9]* ]] || { echo "invalid database" >&2; exit 1; }
case $2 in
  status) echo "{\\"hash\\":7,\\"revision\\":$revision,\\"version\\":\\"3.6.0\\"}" ;;
  restore) mkdir -p "$5/member/snap"; printf '%-512s' "$((revision + \${15})) $word"$'\\n' >"$5/member/snap/db" ;;
esac`;

const programs = {
  etcdctl: `${locate}
[ "$1" != version ] || { echo "etcdctl version: 3.6.16"; exit; }
runs || exit 1
case $* in
  *" endpoint status "*) echo "{\\"revision\\":$(head -n 1 $db | cut -d' ' -f1),\\"version\\":\\"3.6.16\\",\\"dbSize\\":512}" ;;
  *" endpoint health") [ ! -e \${db%/*}/alone ] ;;
  *" snapshot save "*) { cat $db; openssl dgst -sha256 -binary $db; } >"\${!#}" ;;
esac`,
  ss: `${locate}\n[[ $* != *2379* ]] || ! runs || echo etcd`,
  systemctl: `case $* in "stop etcd") : >$there/stopped ;; start*etcd) rm -f $there/stopped ;; esac`,
  kubelet: 'echo "Kubernetes v$(cat $there/version)"',
  kubectl: `case $* in
  *" get lease "*) echo 9999 ;;
  *" get nodes -o yaml"*) echo "items: []" ;;
esac`,
  age: "echo age-encryption.org/v1; cat",
  curl: "",
  sync: "",
};

/** Three fake etcd members, on which `kubeadm-ha restore` runs its real scripts. Only SSH and Pulumi are replaced. */
export class RestorableCluster {
  readonly machines: Record<string, Elsewhere> = {};
  readonly members: string[];
  /** The names of the machines that SSH cannot reach. */
  unreachable: string[] = [];
  /** The output of health.sh, by machine name. */
  facts: Record<string, string> = {};
  giveUp: string[] = [];
  kubernetesVersion = "1.37.2";
  /** The connections break at this phase, and stay broken until the command has exited. */
  interruptAt?: string;

  constructor({ external = false, binaries = { etcdutl } as Record<string, string> } = {}) {
    const nodes = external ? ["cp-1"] : ["cp-1", "cp-2", "cp-3"];
    this.members = external ? ["etcd-1", "etcd-2", "etcd-3"] : nodes;
    for (const name of new Set([...nodes, ...this.members])) {
      const machine = new Elsewhere({ ...programs, ...binaries });
      this.machines[name] = machine;
      machine.write("/etc/kubernetes/pki/etcd/ca.crt", ca);
      machine.write("/var/tmp/empty", "");
      machine.write("/var/log/kubeadm-ha/empty", "");
      mkdirSync(join(machine.root, "../step/input"), { recursive: true });
      if (nodes.includes(name)) this.addPods(name);
      if (this.members.includes(name)) this.addMember(name, external);
    }
  }

  private addPods(name: string): void {
    const machine = this.machines[name];
    machine.write("/etc/kubernetes/admin.conf", "");
    machine.write("/etc/kubernetes/security/encryption.yaml", "");
    for (const file of [
      "ca.crt",
      "ca.key",
      "front-proxy-ca.crt",
      "front-proxy-ca.key",
      "etcd/ca.key",
      "sa.key",
      "sa.pub",
    ])
      machine.write(`/etc/kubernetes/pki/${file}`, "");
    for (const pod of ["kube-controller-manager", "kube-scheduler"]) machine.write(`${manifests}/${pod}.yaml`, "");
    this.setVersion(name, "1.37.2");
  }

  private addMember(name: string, external: boolean): void {
    const machine = this.machines[name];
    const flags = [
      `name=${name}`,
      `data-dir=${machine.root}/var/lib/etcd`,
      `initial-advertise-peer-urls=https://${name}`,
    ];
    if (external) machine.write("/var/lib/kubeadm-ha/etcd", "");
    const text = flags.map((flag) => (external ? `  --${flag} \\\n` : `    - --${flag}\n`)).join("");
    machine.write(external ? unit : `${manifests}/etcd.yaml`, external ? text : `${text}    image: r/etcd:3.6.16-0\n`);
    this.setData(name, 500, "current");
  }

  setVersion(name: string, version: string): void {
    this.machines[name].note("version", version);
    const manifest = `    - --advertise-address=127.0.0.1\n    image: r/kube-apiserver:v${version}\n`;
    this.machines[name].write(`${manifests}/kube-apiserver.yaml`, manifest);
  }

  /** With `state`, this data makes etcd crash, or leaves it without quorum. */
  setData(name: string, revision: number | string, word: string, state?: "crashes" | "alone"): void {
    this.machines[name].write("/var/lib/etcd/member/snap/db", database(revision as number, word));
    if (state) this.machines[name].write(`/var/lib/etcd/member/snap/${state}`, "");
  }

  /** The word in each member's database. */
  words(): string[] {
    return this.members.map((name) => this.machines[name].read("root/var/lib/etcd/member/snap/db").split(/\s/)[1]);
  }

  /** Creates an archive with revision 100 and the word "backup", and returns its path. */
  backup(about: Record<string, string> = {}): string {
    const folder = join(this.machines["cp-1"].root, "../backup");
    const hash = (text: string) => createHash("sha256").update(text).digest();
    const values = { revision: 100, version: "3.6.0", ca: hash(ca).toString("hex"), kubernetes: "1.37.2", ...about };
    mkdirSync(folder, { recursive: true });
    writeFileSync(
      join(folder, "about"),
      Object.entries(values)
        .map((pair) => `${pair.join("=")}\n`)
        .join(""),
    );
    writeFileSync(join(folder, "snapshot.db"), database(100, "backup"));
    appendFileSync(join(folder, "snapshot.db"), hash(database(100, "backup")));
    execFileSync("tar", ["-C", folder, "-czf", `${folder}.tar.gz`, "."]);
    return `${folder}.tar.gz`;
  }

  /** The path of the archive that the output of a restore names for undoing it. */
  undoArchive(output: string): string {
    const [, name, machine] = /^to undo the restore, run: kubeadm-ha restore ((\w+-\d)-\S+) --yes$/m.exec(output) ?? [];
    if (name === undefined) throw new Error(`the output names no archive:\n${output}`);
    return join(this.machines[machine].root, archives, name);
  }

  /** Runs `kubeadm-ha restore`. */
  async restore(...args: string[]): Promise<{ status: number; output: string }> {
    let output = "";
    let isBroken = false;
    const listed = Object.keys(this.machines).map((name) => ({
      name,
      role: name.startsWith("cp") ? "control-plane" : "etcd",
      ssh: { login: { host: `${name}.example` } },
    }));
    const cluster = { name: "test", kubernetesVersion: this.kubernetesVersion, machines: listed };
    vi.spyOn(stack, "readCluster").mockResolvedValue(cluster as never);
    vi.spyOn(pulumi, "pulumi").mockResolvedValue(JSON.stringify({ objectValue: this.giveUp }));
    vi.spyOn(reapply, "reapply").mockResolvedValue(undefined as never);
    vi.spyOn(process.stderr, "write").mockImplementation((text) => {
      output += text;
      return true;
    });
    vi.spyOn(ssh, "onMachine").mockImplementation(async (route, script) => {
      const name = "login" in route ? route.login.host.replace(".example", "") : "";
      isBroken ||= this.interruptAt !== undefined && script.args?.[0] === this.interruptAt;
      if (isBroken || this.unreachable.includes(name)) return { status: 255, stdout: "", stderr: "no route to host" };
      if (script.text.includes("collect_etcd")) return { status: 0, stdout: this.facts[name] ?? "", stderr: "" };
      const { status, stdout, stderr } = await this.runOn(this.machines[name], script);
      if (script.progress) stderr.split("\n").forEach(script.progress);
      return { status: status ?? 255, stdout, stderr };
    });
    try {
      return { status: await runCli("restore", ...args), output };
    } catch (error) {
      return { status: 2, output: `${output}error: ${(error as Error).message}\n` };
    } finally {
      vi.restoreAllMocks();
    }
  }

  private async runOn(machine: Elsewhere, { text, args = [], content }: ssh.MachineScript) {
    const script = /cli\/restore\/(restore|survive)\.sh/.exec(text)?.[0];
    if (script) return machine.step(script, args);
    const folder = join(machine.root, "var/lib/kubeadm-ha/restore");
    if (content && existsSync(folder))
      writeFileSync(join(folder, "backup.tar.gz"), Buffer.concat(await content.toArray()));
    if (text.includes("-printf 'file ")) return machine.run([], `set -- ${args.join(" ")}\n${text}`);
    return { status: 0, stdout: "", stderr: "" };
  }
}
