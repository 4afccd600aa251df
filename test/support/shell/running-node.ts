import { Elsewhere } from "./elsewhere";

export const state = "/var/lib/kubeadm-ha";

/** A healthy etcd whose members are cp-1 to cp-3. Those whose numbers are in the file `down` do not respond. */
export const healthyEtcd = `case $* in
  *" member list "*) for n in 1 2 3; do echo "a$n, started, cp-$n, https://10.0.0.$n:2380, https://10.0.0.$n:2379, false"; done ;;
  *" endpoint health") for n in $(cat $there/down); do [[ $1 != *0.0.$n:* ]] || exit 1; done ;;
  *" alarm list") cat $there/alarms ;;
  *" --write-out=json") echo '{"dbSize":1000}' ;;
  *" lock "*) echo held; exec tail -f /dev/null ;;
esac`;

/** A fake machine on which every service works, and on which waiting takes no time. */
export function runningMachine(role: string, programs: Record<string, string> = {}): Elsewhere {
  const quiet = Object.fromEntries(
    ["kubectl", "kubeadm", "curl", "ss", "sync", "systemd-run", "journalctl"].map((name) => [name, ""]),
  );
  const systemctl = 'case $1 in is-active) [ "$2" = --quiet ] || echo active ;; is-failed) exit 1 ;; esac';
  const machine = new Elsewhere({ ...quiet, etcdctl: healthyEtcd, systemctl, ...programs });
  machine.note("down", "");
  machine.note("alarms", "");
  machine.note("clock.sh", "unset SECONDS; SECONDS=0; sleep() { SECONDS=$((SECONDS + 10)); command sleep 0.05; }");
  for (const [name, text] of Object.entries({ role, name: "cp-1", address: "10.0.0.1", timeout: "60" }))
    machine.input(name, `${text}\n`);
  machine.write("/run/kubeadm-ha/empty", "");
  if (role === "etcd") {
    machine.write(`${state}/etcd`, "");
    machine.write("/etc/systemd/system/etcd.service", `  --name=cp-1 \\\n  --data-dir=${machine.root}/var/lib/etcd\n`);
  } else {
    machine.write(`${state}/member`, "");
    machine.write("/etc/kubernetes/kubelet.conf", "");
  }
  return machine;
}

/** Runs a script on such a machine. `line` is its path and its arguments. */
export function runOn(machine: Elsewhere, line: string) {
  const [script, ...args] = line.split(" ");
  const env = { BASH_ENV: `${machine.root}/../clock.sh`, RUNTIME_DIRECTORY: `${machine.root}/run`, DEADLINE: "9000" };
  return machine.step(script, args, env);
}

export function unfinished(machine: Elsewhere): string {
  return machine.run(["shell/host/operation"], "operation_unfinished | xargs").stdout.trim();
}
