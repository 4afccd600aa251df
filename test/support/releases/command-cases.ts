// The situations in which the exit codes and JSON fields of a release are recorded. Fixtures refer to the names, so
// never rename or remove a case. If a script's output changes, adapt only the conditions.
import type { Any } from "../model";
import { type Conditions, childUrn, stepsOf } from "./fake-cluster";

export interface CommandCase extends Conditions {
  /** The arguments of `kubeadm-ha`. */
  line: string;
  /** The first release that has the command and its flags, if that is not 0.5. */
  since?: string;
}

const json = "--output json";
const login = "--identity key --known-hosts known_hosts";
const machines = `--ssh 10.0.0.11,10.0.0.12,10.0.0.13 --virtual-ip 192.0.2.10 ${login}`;
const drill = `drill --break-this-cluster --seconds 5 ${json} --only`;

const oneDown = '"cp-3 "*) down ;;';
const failing = (action: string) => `*" ${action}"*) echo "error: it failed" >&2; exit 1 ;;`;
const certificate = (file: string) =>
  `"cp-1 ") echo "certificate /etc/kubernetes/admin.conf $(<$there/${file})"; health ;;`;
const emptyMachines = `*" host") printf '%s\\n' "hostname $machine" "kernel 6.12.0" "cpus 2" "memory 4000" \\
  "system debian 13" "address 192.0.2.\${host##*.}/24" end ;;`;
const checkError = `*" ") printf '%s\\n' "== swap 1" "error: swap is on" "  expected: no swap" "  to do: swapoff" "== end" ;;`;
const handMade = `*" cluster") cat $there/documents; echo end ;;
  *" ") printf '%s\\n' "node $machine" "version v1.37.2" "host-key $(cut -d' ' -f2,3 $there/known_hosts)" socket etcd end ;;`;
const bindings = '*" list") echo binding kubeadm-ha:ada:0123456789ab:4102444800 view team ;;';
const restorable = '*" inspect "*) echo complete ;; *" check "*) echo "$machine=https://$machine:2380" ;;';
const backups = `*" ") echo "file 1000 /var/backups/$machine-20270101T000000Z-r1-no-leader.tar.gz" ;;`;
const probes = '*" stop") printf "%s 1 ok\\n" dns service ;;';
// The responses to /readyz and to the list of Nodes, as curl prints them. All other objects are missing.
const apiOverSsh = `cp-?" ") if [[ $script != *urls+=* ]]; then health
  elif [[ $script = *" /readyz "* ]]; then
    printf '%s\\n' 0 ok "200 0.1" "$(<$there/nodes)" "200 0.1"; printf '\\n404 0.1\\n%.0s' {1..20}
  fi ;;`;
const apiServiceDown = {
  metadata: { name: "metrics" },
  status: { conditions: [{ type: "Available", status: "False" }] },
};

/** A preview of an upgrade that also replaces an image, has an unknown step, and finds an outdated load balancer. */
function previewChanges(kubernetesVersion: string): Any[] {
  const steps = stepsOf("same").filter(({ urn }) => !/LoadBalancer.*::prod-cp-[23]/.test(urn));
  const named = (name: string) => steps.find(({ urn }) => urn.endsWith(name));
  const cluster = Object.assign(named("KubeadmCluster::prod"), { op: "update" });
  Object.assign(cluster.newState.inputs, { kubernetesVersion, schedulable: true });
  named("::prod-w-1-leave").newState.dependencies.push(Object.assign(named("::image"), { op: "replace" }).urn);
  const rollout = Object.assign(named("::prod-rollout-cp-1"), { op: "replace" });
  rollout.newState.inputs.triggers = rollout.newState.inputs.triggers.map((each) =>
    each instanceof Object ? {} : each,
  );
  const create = ({ urn: parent }: Any, type: string) => ({
    op: "create",
    urn: childUrn(parent, type, "new"),
    newState: { parent },
  });
  const outdated = create(named("::control-cp-1"), "kubeadm-ha:index:PendingReplacement");
  return [...steps, outdated, create(named("::prod-roster"), "command:remote:Command")];
}

/** These commands fail if the stack does not exist. */
const needingStack = [
  ...["check", "bundle --list", "plan", "picture", "status", "repair", "certs", "certs renew", "reboot", "replace"],
  ...["kubeconfig", "kubeconfig issue ada --role view", "kubeconfig list", "kubeconfig revoke ada"],
  ...["backup", "restore key", "defrag", "drill --break-this-cluster"],
];

export const commandCases: Record<string, CommandCase> = {
  ...Object.fromEntries(needingStack.map((line) => [`${line}, without a stack`, { line: `${line} --stack missing` }])),
  "an unknown command": { line: "frobnicate" },
  "an unknown flag": { line: "status --frobnicate" },
  "an unknown output format": { line: "status --output xml" },
  "a missing argument": { line: "kubeconfig revoke" },
  help: { line: "help" },
  version: { line: "version" },
  completion: { line: "completion bash" },
  "completion, unknown shell": { line: "completion csh" },
  bundle: { line: "bundle --list --kubernetes-version 1.37.2" },

  init: { line: `init ${machines}`, ssh: emptyMachines },
  "init, failed check": { line: `init ${machines}`, ssh: emptyMachines + checkError },
  "init, machine down": { line: `init ${machines}`, ssh: oneDown + emptyMachines },
  adopt: { line: `adopt 10.0.0.11 --stack prod ${login}`, ssh: handMade },
  "adopt, refused": { line: `adopt 10.0.0.11 --stack prod ${login}`, ssh: oneDown + handMade },
  "adopt, machine down": { line: `adopt 10.0.0.13 --stack prod ${login}`, ssh: oneDown },
  check: { line: `check ${json}` },
  "check, error": { line: `check ${json}`, ssh: oneDown + checkError },
  "check, failed login": { line: `check ${machines}`, ssh: oneDown + emptyMachines },

  "plan, creation": { line: `plan preview ${json}`, preview: () => stepsOf("create", "library") },
  "plan, destruction": { line: `plan preview ${json}`, preview: () => stepsOf("delete") },
  "plan, upgrade": { line: `plan preview ${json}`, preview: () => previewChanges("1.38.0") },
  "plan, refused upgrade": { line: `plan preview ${json}`, preview: () => previewChanges("1.39.0") },
  "plan, not a preview": { line: "plan known_hosts" },
  picture: { line: "picture preview" },

  "status, healthy": { line: `status ${json}`, isRotating: true, api: { "/apiservices": { items: [apiServiceDown] } } },
  "status, degraded": {
    line: `status ${json}`,
    ssh: `${oneDown} ${certificate("expired")} "w-1 ") echo unit kubelet.service loaded failed enabled no; health ;;
      *" kubelet" | *" coredns") echo "error $action it failed" ;;`,
    api: {
      "/coredns-local": { status: { numberReady: 5, numberUnavailable: 1 } },
      "/pods": { items: [{ metadata: {}, spec: { nodeName: "w-2" }, status: {} }] },
    },
  },
  "status, broken": {
    line: `status ${json}`,
    api: { "/readyz": 500 },
    ssh: `cp-?" ") health | sed 's/"leader"/"errors":["alarm:NOSPACE"],&/; s/[0-9]*:2380"]}]/99:2380"],"isLearner":true}]/' ;;`,
  },
  "status, unknown": { line: `status ${json}`, api: { "/nodes": 403 } },
  "status, over SSH": {
    line: `status ${json}`,
    api: { "": "reset" },
    ssh: apiOverSsh,
  },

  certs: { line: `certs ${json}`, isRotating: true },
  "certs, machine down": { line: `certs ${json}`, ssh: oneDown },
  "certs, not yet valid": { line: `certs ${json}`, ssh: certificate("premature") },
  "certs list": { since: "0.6", line: `certs list ${json}` },
  "certs list, machine down": { since: "0.6", line: `certs list ${json}`, ssh: oneDown },
  "certs list, without a stack": { since: "0.6", line: "certs list --stack missing" },
  "certs renew": { line: "certs renew" },
  "certs renew, machine down": { line: "certs renew", ssh: oneDown },
  kubeconfig: { line: "kubeconfig" },
  "kubeconfig issue": { line: "kubeconfig issue ada --role view", ssh: '*" issue "*) cat $there/identity ;;' },
  "kubeconfig list": { line: `kubeconfig list ${json}`, ssh: bindings },
  "kubeconfig revoke": { line: "kubeconfig revoke ada", ssh: bindings },

  repair: { line: "repair" },
  "repair, drift": { line: "repair", ssh: '"w-1 show") echo drift service kubelet ;;' },
  "repair, machine down": { line: "repair --yes", ssh: oneDown },
  "repair, as JSON": {
    since: "0.6",
    line: `repair ${json}`,
    ssh: `${oneDown} "w-1 show") echo drift service kubelet ;; "w-2 show") echo unrecorded ;;`,
  },
  reboot: { line: "reboot w-1 --yes", ssh: '*" state") echo rebooted ;;' },
  "reboot, stopped": { line: "reboot w-1 --yes", ssh: failing("reboot") },
  replace: { line: "replace w-1 --yes" },
  "replace, stopped": { line: "replace w-1 --yes", updateFails: true },

  backup: { line: "backup" },
  "backup, machine down": { line: "backup", ssh: oneDown },
  "backup list": { since: "0.6", line: `backup list ${json}`, ssh: backups },
  "backup list, machine down": { since: "0.6", line: `backup list ${json}`, ssh: oneDown + backups },
  "backup list, without a stack": { since: "0.6", line: "backup list --stack missing" },
  restore: { line: "restore ./key --yes", ssh: restorable },
  "restore, rolled back": { line: "restore ./key --yes", ssh: failing("replace-data") + restorable },
  "restore, refused": { line: "restore ./key --yes", ssh: oneDown + restorable },
  "restore, incomplete": { line: "restore ./key --yes", ssh: failing("reapply-nodes") + restorable },
  defrag: { line: "defrag" },
  "defrag, failed": { line: "defrag", ssh: failing("") },

  drill: { line: `${drill} etcd`, ssh: probes },
  "drill, not recovered": {
    line: `${drill} partition`,
    timesOut: true,
    ssh: `${failing("start")} *" link "*) touch $there/cut ;; "w-2 ") [ ! -e $there/cut ] || down; health ;;
      "cp-2 ") health; echo "2: eth0 inet 10.0.0.10/24" ;;`,
  },
  "drill, all faults skipped": { line: `${drill} disk`, ssh: '*" full "*) exit 3 ;;' },
  "drill, not confirmed": { line: "drill" },
};
