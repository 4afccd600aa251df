// The table of all Command resources and remote scripts of kubeadm-ha. The components create their Commands from this
// table, and `kubeadm-ha plan` uses the table to recognize the Commands in a preview.
//
// In an existing entry, only the script's path may change. `name` is part of a URN. `id` names a lock file on the
// machines. An older version may have left a script running, and a new version must wait for the same lock.

/** A shell script that runs on a machine. */
export interface Script {
  /** The name of the script's lock file and working folder in `/run/kubeadm-ha` on the machine. */
  id: string;
  /** The script's path, relative to `components/`. Paths in `cli/` and `lab/` are relative to the repository root. */
  script: string;
}

/** A child resource of a kubeadm-ha component. */
interface Resource {
  /** The types of the components that can be this resource's parent, without the `kubeadm-ha:index:` prefix. */
  components: string[];
  /** The suffix that follows the component's name in the resource's name. May start with `<machine>` or `<addon>`. */
  name: string;
}

const script = (id: string, path: string): Script => ({ id, script: path });
const resource = (name: string, ...components: string[]): Resource => ({ name, components });
const step = (component: string, name: string, id: string, path: string): Script & Resource => ({
  ...resource(name, component),
  ...script(id, path),
});
const sharing = (component: string, name: string, id: string, file: string): Script & Resource =>
  step(component, name, `control-plane/kubeadm-certificates/${id}`, `control-plane/kubeadm-certificates/${file}`);

export const stepKinds = {
  prepareHost: step("Host", "prepare", "host/prepare", "host/prepare.sh"),
  installNode: step("Software", "stage", "software/stage", "host/install.sh"),
  installEtcd: step("EtcdSoftware", "stage", "software/etcd", "host/install-etcd.sh"),

  createCa: sharing("ClusterCa", "make", "make-ca", "make-ca.sh"),
  uploadCertificates: sharing("KubeadmCertificates", "upload", "upload", "upload.sh"),
  downloadCertificates: sharing("KubeadmCertificates", "<machine>-download", "download", "download.sh"),
  signAdministrator: sharing("KubeadmCertificates", "sign-admin", "sign-admin", "sign-admin.sh"),
  revokeCredentials: sharing("RevokeCredentials", "revoke", "revoke", "revoke.sh"),

  balancerSettings: resource("balancers-settings", "KubeadmCluster", "LoadBalancers"),
  configureBalancer: step("LoadBalancer", "configure", "load-balancer/load-balancer", "load-balancer/load-balancer.sh"),
  removeBalancer: step("LoadBalancer", "leave", "load-balancer/leave", "load-balancer/leave.sh"),
  releaseVirtualIp: step("VirtualAddress", "<machine>-farewell", "load-balancer/leave", "load-balancer/leave.sh"),

  initEtcd: step("EtcdCluster", "etcd-init", "etcd/init", "etcd/init.sh"),
  joinEtcd: step("EtcdCluster", "<machine>-join", "etcd/join", "etcd/join.sh"),
  updateEtcdScripts: step("EtcdCluster", "<machine>-scripts", "rollout/scripts", "rollout/update-scripts.sh"),
  removeEtcd: step("EtcdCluster", "<machine>-leave", "etcd/leave", "etcd/leave.sh"),
  etcdList: resource("members-list", "KubeadmCluster", "ExternalEtcd"),
  pruneEtcd: step("Members", "prune", "roster/members", "etcd/prune.sh"),

  initCluster: step("Init", "init", "control-plane/init", "control-plane/init.sh"),
  joinControlPlane: step("ControlPlane", "join", "control-plane/join", "control-plane/join.sh"),
  updateScripts: step("ControlPlane", "scripts", "rollout/scripts", "rollout/update-scripts.sh"),
  removeControlPlane: step("ControlPlane", "leave", "control-plane/leave", "control-plane/leave.sh"),
  deleteOldNode: step("Worker", "forget", "workers/forget", "workers/forget.sh"),
  joinWorker: step("Worker", "join", "workers/join", "workers/join.sh"),
  removeWorker: step("Worker", "leave", "workers/leave", "workers/leave.sh"),
  applyNetwork: step("Network", "flannel", "network/apply", "network/apply.sh"),
  dnsSettings: resource("settings", "ClusterDns"),
  placeDns: step("ClusterDns", "place", "network/dns", "network/dns.sh"),
  verifyNetwork: step("NetworkCheck", "verify", "network/verify", "network/verify.sh"),

  addonList: resource("list", "Addons"),
  applyAddon: step("Addons", "<addon>-apply", "addons/apply", "addons/apply.sh"),
  awaitNodes: step("Addons", "nodes", "addons/await-nodes", "addons/await-nodes.sh"),
  pruneAddons: step("Addons", "prune", "addons/prune", "addons/prune.sh"),

  checkUpgrade: step("Rollout", "check", "rollout/check", "rollout/check.sh"),
  saveEtcd: step("Rollout", "save", "rollout/save", "rollout/save.sh"),
  readNewKey: step("Rollout", "<machine>-key", "rollout/read-new-key", "rollout/read-new-key.sh"),
  rewriteSecrets: step("Rollout", "secrets", "rollout/rewrite-secrets", "rollout/rewrite-secrets.sh"),
  etcdSettings: resource("etcd-settings", "Rollout"),
  controlPlaneSettings: resource("control-plane-settings", "Rollout"),
  workerSettings: resource("worker-settings", "Rollout"),
  updateEtcd: step("Rollout", "<machine>", "rollout/etcd", "rollout/etcd.sh"),
  updateControlPlane: step("Rollout", "<machine>", "rollout/control-plane", "rollout/control-plane.sh"),
  updateWorker: step("Rollout", "<machine>", "rollout/worker", "rollout/worker.sh"),
  scheduleRenewal: step("Maintenance", "<machine>-renewal", "rollout/renewal", "rollout/renewal/timer.sh"),
  protectHost: step("Maintenance", "<machine>-protect", "rollout/protect", "rollout/protect.sh"),
  recordBaseline: step("Maintenance", "<machine>-baseline", "rollout/baseline", "rollout/record-baseline.sh"),

  writeAllowlist: step("Admission", "admit", "roster/admit", "membership/write-allowlist.sh"),
  readAllowlist: script("roster/admitted-names", "membership/read-allowlist.sh"),
  nodeList: resource("list", "Roster"),
  removeUnlisted: resource("depart", "Roster"),
  reconcileNodes: step("Roster", "settle", "roster/roster", "membership/reconcile.sh"),
  teardown: resource("dissolve", "KubeadmCluster"),
  teardownEtcd: resource("etcd-dissolve", "KubeadmCluster", "ExternalEtcd"),
  teardownUnlisted: resource("roster-dissolve", "KubeadmCluster"),
  markTeardown: script("roster/dissolve", "membership/mark-teardown.sh"),
  retiredWorkerPools: resource("former", "KubeadmCluster"),

  adopt: script("adoption/mark", "cli/adopt/mark.sh"),
  defragment: script("snapshots/defrag", "cli/defrag/defrag.sh"),
  injectFault: script("drill/fault", "cli/drill/fault.sh"),
  observeFromPod: script("drill/observe", "cli/drill/observe.sh"),
  leadEtcd: script("drill/lead", "cli/drill/lead.sh"),
  checkMachine: script("check/check", "cli/check/check.sh"),
  renewCertificates: script("certs/renew", "cli/certs/renew.sh"),
  repair: script("repair/repair", "cli/repair/repair.sh"),
  reboot: script("reboot/reboot", "cli/reboot/reboot.sh"),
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

const placeholder = /<machine>|<addon>/;

/** Returns the Pulumi resource name of a Command: the name of its component and a suffix, as in `prod-cp-1-join`. */
export function stepName(kind: ResourceKind, component: string, subject = ""): string {
  return `${component}-${stepKinds[kind].name.replace(placeholder, subject)}`;
}

/**
 * Determines what a Command in a preview does, such as `joinEtcd`, and for which machine. `component` is the type of
 * the Command's parent, and `name` is the Command's name without the parent's name. The first match is returned.
 */
export function identifyStep(component: string, name: string): { kind: ResourceKind; machine?: string } | undefined {
  const kinds = (Object.keys(stepKinds) as ResourceKind[]).filter((kind) =>
    (stepKinds[kind] as Partial<Resource>).components?.includes(component),
  );
  const exact = kinds.find((kind) => stepKinds[kind].name === name);
  if (exact !== undefined) return { kind: exact };
  for (const kind of kinds) {
    const suffix = stepKinds[kind].name.split(placeholder)[1];
    if (suffix !== undefined && name.endsWith(suffix))
      return kind === "applyAddon" ? { kind } : { kind, machine: name.slice(0, name.length - suffix.length) };
  }
  return undefined;
}
