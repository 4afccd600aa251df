// The table of all Command resources and remote scripts of kubeadm-ha. The components create their Commands from this
// table, and `kubeadm-ha plan` uses the table to recognize the Commands in a preview.
//
// In an existing entry, only the script's path may change. `name` is part of a URN. `id` names a lock file on the
// machines. An older version may have left a script running, and a new version must wait for the same lock.

/** A shell script that runs on a machine. */
export interface Script<Input extends string = string> {
  /** The name of the script's lock file and working folder in `/run/kubeadm-ha` on the machine. */
  id: string;
  /** The script's path, relative to `components/`. Paths in `cli/` and `lab/` are relative to the repository root. */
  script: string;
  /** The input files that every caller must supply. The script's header also lists the optional files. */
  input: Input[];
}

/** A child resource of a kubeadm-ha component. */
interface Resource {
  /** The types of the components that can be this resource's parent, without the `kubeadm-ha:index:` prefix. */
  components: string[];
  /** The suffix that follows the component's name in the resource's name. May start with `<machine>` or `<addon>`. */
  name: string;
}

const script = <Input extends string = never>(id: string, path: string, ...input: Input[]): Script<Input> => ({
  id,
  script: path,
  input,
});
const resource = (name: string, ...components: string[]): Resource => ({ name, components });
const step = <Input extends string = never>(
  component: string,
  name: string,
  id: string,
  path: string,
  ...input: Input[]
): Script<Input> & Resource => ({
  ...resource(name, component),
  ...script(id, path, ...input),
});
const shared = "control-plane/kubeadm-certificates";
const sharing: typeof step = (component, name, id, file, ...input) =>
  step(component, name, `${shared}/${id}`, `${shared}/${file}`, ...input);

/** The components that stand for one VM. */
export const vmComponents = ["AwsInstance", "VirtualMachine"];
const restart = script("reboot/reboot", "rollout/reboot/reboot.sh", "timeout");
const hostKey = <Input extends string = never>(...input: Input[]): Script<Input> =>
  script("vm/host-key", "machines/vm/host-key.sh", ...input);

const ca = "pki/ca.crt";
const node = ["address", "kubeadm.yaml", "software/way", ca] as const;
const member = ["members", "data-dir", "etcd.service", ca] as const;
const joining = [...node, "join.yaml"] as const;

export const stepKinds = {
  storeArchive: script("remote/archive", "remote/store-archive.sh", "archive"),
  beginResize: resource("resize", ...vmComponents),
  // Only states of release 0.5 have this resource.
  drainInstance: resource("drain", ...vmComponents),
  observeMachines: script("vm/observe", "machines/vm/observe.sh", "machines"),
  checkVm: script("vm/check", "machines/vm/check.sh"),
  awaitInstance: { ...resource("ready", ...vmComponents), ...restart },
  installHostKey: { ...resource("install-key", ...vmComponents), ...hostKey("key", "key.pub") },
  retireHostKey: { ...resource("retire-key", ...vmComponents), ...hostKey() },
  prepareHost: step("Host", "prepare", "host/prepare", "host/prepare.sh"),
  installNode: step("Software", "stage", "software/stage", "host/install.sh", "software/way"),
  installEtcd: step("EtcdSoftware", "stage", "software/etcd", "host/install-etcd.sh"),

  createCa: sharing("ClusterCa", "make", "make-ca", "make-ca.sh", "kubeadm.yaml"),
  uploadCertificates: sharing("KubeadmCertificates", "upload", "upload", "upload.sh", "upload.yaml", ca),
  downloadCertificates: sharing(
    "KubeadmCertificates",
    "<machine>-download",
    "download",
    "download.sh",
    "download.yaml",
    "discovery.conf",
    ca,
  ),
  signAdministrator: sharing("KubeadmCertificates", "sign-admin", "sign-admin", "sign-admin.sh", "kubeadm.yaml", ca),
  revokeCredentials: sharing("RevokeCredentials", "revoke", "revoke", "revoke.sh", "token", ca),

  balancerSettings: resource("balancers-settings", "KubeadmCluster", "LoadBalancers"),
  configureBalancer: step(
    "LoadBalancer",
    "configure",
    "load-balancer/load-balancer",
    "load-balancer/load-balancer.sh",
    "ca.crt",
  ),
  removeBalancer: step("LoadBalancer", "leave", "load-balancer/leave", "load-balancer/leave.sh", "component"),
  releaseVirtualIp: step(
    "VirtualAddress",
    "<machine>-farewell",
    "load-balancer/leave",
    "load-balancer/leave.sh",
    "component",
  ),
  apiServerList: resource("list", "ApiProxies"),
  startApiProxy: step(
    "ApiProxies",
    "<machine>-start",
    "api-proxy/install",
    "load-balancer/node-local/install.sh",
    "haproxy.cfg",
    "trusted.crt",
    ca,
  ),
  updateApiProxies: step(
    "ApiProxies",
    "update",
    "api-proxy/update",
    "load-balancer/node-local/update.sh",
    "control-planes",
    ca,
  ),

  initEtcd: step("EtcdCluster", "etcd-init", "etcd/init", "etcd/init.sh", ...member),
  joinEtcd: step("EtcdCluster", "<machine>-join", "etcd/join", "etcd/join.sh", ...member),
  updateEtcdScripts: step("EtcdCluster", "<machine>-scripts", "rollout/scripts", "rollout/update-scripts.sh"),
  removeEtcd: step("EtcdCluster", "<machine>-leave", "etcd/leave", "etcd/leave.sh", "members", "data-dir", ca),
  etcdList: resource("members-list", "KubeadmCluster", "ExternalEtcd"),
  pruneEtcd: step("Members", "prune", "roster/members", "etcd/prune.sh", "members", "data-dir"),

  initCluster: step("Init", "init", "control-plane/init", "control-plane/init.sh", ...node, "peers"),
  joinControlPlane: step("ControlPlane", "join", "control-plane/join", "control-plane/join.sh", ...joining),
  updateScripts: step("ControlPlane", "scripts", "rollout/scripts", "rollout/update-scripts.sh"),
  removeControlPlane: step("ControlPlane", "leave", "control-plane/leave", "control-plane/leave.sh", ca),
  deleteOldNode: step("Worker", "forget", "workers/forget", "workers/forget.sh", "provider-id", ca),
  joinWorker: step("Worker", "join", "workers/join", "workers/join.sh", ...joining, "discovery.conf"),
  removeWorker: step("Worker", "leave", "workers/leave", "workers/leave.sh", ca),
  applyNetwork: step(
    "Network",
    "flannel",
    "network/apply",
    "network/apply.sh",
    "manifest.yaml",
    "endpoint",
    "image",
    ca,
  ),
  dnsSettings: resource("settings", "ClusterDns"),
  placeDns: step("ClusterDns", "place", "network/dns", "network/dns.sh", ca),
  verifyNetwork: step(
    "NetworkCheck",
    "verify",
    "network/verify",
    "network/verify.sh",
    "nodes",
    "pod-cidr",
    "dns-domain",
    ca,
  ),

  addonList: resource("list", "Addons"),
  applyAddon: step("Addons", "<addon>-apply", "addons/apply", "addons/apply.sh", "listed", "revision", ca),
  awaitNodes: step("Addons", "nodes", "addons/await-nodes", "addons/await-nodes.sh", "nodes", ca),
  pruneAddons: step("Addons", "prune", "addons/prune", "addons/prune.sh", "listed", ca),

  checkUpgrade: step("Rollout", "check", "rollout/check", "rollout/check.sh", "kubeadm.yaml", "software/way", ca),
  saveEtcd: step("Rollout", "save", "rollout/save", "rollout/save.sh", "etcd-software"),
  // No machine name has an underscore, so this name cannot collide with "<machine>" below.
  raiseQuota: step("Rollout", "<machine>-etcd_quota", "rollout/raise-quota", "rollout/raise-quota.sh"),
  readNewKey: step("Rollout", "<machine>-key", "rollout/read-new-key", "rollout/read-new-key.sh", "address"),
  rewriteSecrets: step("Rollout", "secrets", "rollout/rewrite-secrets", "rollout/rewrite-secrets.sh", ca),
  etcdSettings: resource("etcd-settings", "Rollout"),
  controlPlaneSettings: resource("control-plane-settings", "Rollout"),
  workerSettings: resource("worker-settings", "Rollout"),
  poolSettings: resource("<machine>-pool_settings", "Rollout"),
  updateEtcd: step("Rollout", "<machine>", "rollout/etcd", "rollout/etcd.sh", ...member, "etcd-software"),
  updateControlPlane: step("Rollout", "<machine>", "rollout/control-plane", "rollout/control-plane.sh", ...node),
  updateWorker: step("Rollout", "<machine>", "rollout/worker", "rollout/worker.sh", ...node),
  checkRotation: step("KeyRotation", "check", "rotation/check", "rotation/check.sh", "nodes"),
  rotateKubelet: step("KeyRotation", "<machine>-kubelet", "rollout/credentials", "rollout/credentials.sh", ca),
  finishRotation: step("KeyRotation", "finish", "rotation/finish", "rotation/finish.sh", ca),
  scheduleRenewal: step("Maintenance", "<machine>-renewal", "rollout/renewal", "rollout/renewal/timer.sh", "settings"),
  protectHost: step("Maintenance", "<machine>-protect", "rollout/protect", "rollout/protect.sh"),
  pinNames: step("Maintenance", "node-names", "rollout/pin-name", "rollout/pin.sh"),
  recordBaseline: step("Maintenance", "<machine>-baseline", "rollout/baseline", "rollout/record-baseline.sh"),

  sealNodeKeys: step("Recovery", "node-keys", "recovery/seal", "recovery/node-keys.sh", "recipients", "way", ca),
  storeKeys: step("Recovery", "keys", "recovery/store", "recovery/store.sh"),
  storeSettings: step("Recovery", "settings", "recovery/store", "recovery/store.sh"),
  checkOwner: script("recovery/owner", "recovery/check-owner.sh"),
  writeAllowlist: step("Admission", "admit", "roster/admit", "membership/write-allowlist.sh", "nodes", ca),
  readAllowlist: script("roster/admitted-names", "membership/read-allowlist.sh", ca),
  nodeList: resource("list", "Roster"),
  removeUnlisted: resource("depart", "Roster"),
  reconcileNodes: step("Roster", "settle", "roster/roster", "membership/reconcile.sh", "provider-ids", ca),
  awaitWorkloads: step("KubeadmCluster", "workloads", "roster/workloads", "membership/await-workloads.sh", ca),
  inspectStorage: script("roster/storage", "membership/storage.sh"),
  teardown: resource("dissolve", "KubeadmCluster"),
  teardownEtcd: resource("etcd-dissolve", "KubeadmCluster", "ExternalEtcd"),
  teardownUnlisted: resource("roster-dissolve", "KubeadmCluster"),
  markTeardown: script("roster/dissolve", "membership/mark-teardown.sh"),
  retiredWorkerPools: resource("former", "KubeadmCluster"),

  adopt: script("adoption/mark", "cli/adopt/mark.sh"),
  takeOver: script("adoption/take-over", "cli/adopt/own/take-over.sh", "role"),
  placeKeys: script("init/place-keys", "cli/init/place-keys.sh", ca),
  defragment: script("snapshots/defrag", "cli/defrag/defrag.sh"),
  injectFault: script("drill/fault", "cli/drill/fault.sh"),
  observeFromPod: script("drill/observe", "cli/drill/observe.sh"),
  leadEtcd: script("drill/lead", "cli/drill/lead.sh"),
  checkMachine: script(
    "check/check",
    "cli/lib/check/check.sh",
    "name",
    "role",
    "address",
    "version",
    "targets",
    "registries",
    "kubeadm.yaml",
    "software/way",
    "ca.crt",
  ),
  renewCertificates: script("certs/renew", "cli/certs/renew.sh"),
  manageAccess: script("access/bindings", "cli/kubeconfig/bindings.sh", ca),
  repair: script("repair/repair", "cli/repair/repair.sh", "role", "address"),
  repairNodes: script("repair/nodes", "cli/lib/rerun/nodes.sh"),
  compareRestored: script("snapshots/compare", "cli/restore/compare.sh"),
  reboot: script("reboot/reboot", "rollout/reboot/reboot.sh", "name", "timeout"),
  restore: script("snapshots/restore", "cli/restore/restore.sh"),
  survive: script("snapshots/survive", "cli/restore/survive.sh"),
};

type Kinds = typeof stepKinds;
type KindsWith<Part> = { [Kind in keyof Kinds]: Kinds[Kind] extends Part ? Kind : never }[keyof Kinds];

/** The name of a script that runs on a machine, such as `joinWorker` or `restore`. */
export type ScriptKind = KindsWith<Script>;
/** The name of a kind of Command resource, such as `joinWorker`. Not every kind runs a script on a machine. */
export type ResourceKind = KindsWith<Resource>;
/** The name of a kind of Command resource that runs a script on a machine, such as `joinWorker`. */
export type StepKind = ScriptKind & ResourceKind;

/** Files by path, which include at least `Name`. */
export type Files<Name extends string = never, Text = string> = Record<Name, Text> & Record<string, Text>;
/** The names of the input files that a kind of script requires. */
export type InputName<Kind extends ScriptKind> = Kinds[Kind]["input"][number];
/** The input files of a kind of script. Omitting a required file is a type error. */
export type InputFiles<Kind extends ScriptKind, Text = string> = Files<InputName<Kind>, Text>;
/** The property `input`, which is optional only if the script requires no file. */
export type WithInput<Kind extends ScriptKind, Value> = [InputName<Kind>] extends [never]
  ? { input?: Value }
  : { input: Value };

/**
 * The time limit in seconds for a script whose work grows with the cluster's data. It is only a last resort, because
 * such a script fails as soon as it stalls (shell/progress.sh).
 */
export const dataDeadline = 6 * 3600;

const placeholder = /<machine>|<addon>/;

/** Returns the Pulumi resource name of a Command: the name of its component and a suffix, as in `prod-cp-1-join`. */
export function stepName(kind: ResourceKind, component: string, subject = ""): string {
  return `${component}-${stepKinds[kind].name.replace(placeholder, subject)}`;
}

/**
 * Determines what a Command in a preview does, such as `joinEtcd`, and for which machine. `component` is the type of
 * the Command's parent, and `name` is the Command's name without the parent's name. The first match is returned.
 */
export function identifyStep(
  component: string,
  name: string,
): { kind: ResourceKind; machine?: string; addon?: string } | undefined {
  const kinds = (Object.keys(stepKinds) as ResourceKind[]).filter((kind) =>
    (stepKinds[kind] as Partial<Resource>).components?.includes(component),
  );
  const exact = kinds.find((kind) => stepKinds[kind].name === name);
  if (exact !== undefined) return { kind: exact };
  for (const kind of kinds) {
    const suffix = stepKinds[kind].name.split(placeholder)[1];
    if (suffix !== undefined && name.endsWith(suffix))
      return { kind, [kind === "applyAddon" ? "addon" : "machine"]: name.slice(0, name.length - suffix.length) };
  }
  return undefined;
}
