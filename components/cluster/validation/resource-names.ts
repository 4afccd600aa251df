import { CertificateMode } from "../../kubeadm/certificate-options";
import { encryptionKeys, identity } from "../../kubeadm/security";
import { type MachineLists, machinesWithPaths } from "../../machine-spec/machine-lists";
import { type DerivedName, derived, type GivenName, listNames } from "../../machine-spec/names";
import type { Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/**
 * Returns the Pulumi resource names that are built from user-chosen names, such as machine names, to detect duplicate
 * URNs. Child resources and names with an extra suffix are omitted, because they collide only if a returned name
 * collides too.
 */
export function clusterNames(cluster: string, plan: ClusterPlan, paths: Paths): DerivedName[] {
  const { controlPlanes, loadBalancers, etcd, workerPools, options } = plan;
  const machines = (lists: Partial<MachineLists<{ name: string }>>) =>
    listNames(machinesWithPaths({ ...noMachines, ...lists }, paths.machines));
  const keys = encryptionKeys(options.security).map((given, i) => ({
    path: `${paths.options}security.encryption.keys[${i}]`,
    given,
  }));
  const of = (kind: string, names: GivenName[], before: string, after?: string) =>
    derived(kind, `${cluster}${before}`, names, after);
  const where = (holds: boolean, names: DerivedName[]) => (holds ? names : []);

  const hosts = machines({ controlPlanes, etcd, workerPools });
  return [
    ...of("Host", hosts, ""),
    ...of("Rollout", hosts, "-rollout"),
    ...where(keys.length > 1, of("Rollout", machines({ controlPlanes }), "-rollout", "-key")),
    ...of("Maintenance", machines({ controlPlanes, etcd, loadBalancers }), "-maintenance"),
    ...of(
      "Addons",
      (options.addons ?? []).map(({ name }, i) => ({ path: `${paths.options}addons[${i}].name`, given: name })),
      "-addons",
    ),
    ...of("EtcdCertificates", machines({ etcd }), "-etcd-pki"),
    ...of("LoadBalancer", machines({ loadBalancers }), ""),
    ...where(
      options.loadBalancer?.nodeLocal === true,
      of("ApiProxies", machines({ controlPlanes, workerPools }), "-proxies"),
    ),
    ...where(
      options.loadBalancer?.virtualAddress !== undefined,
      of("VirtualAddress", machines({ loadBalancers }), "-virtual-address"),
    ),
    ...where(
      options.certificates?.mode === CertificateMode.Kubeadm,
      of("KubeadmCertificates", machines({ controlPlanes }), "-sharing"),
    ),
    ...of(
      "EncryptionKeys",
      keys.filter(({ given }) => given !== identity),
      "-pki-encryption",
    ),
    ...["", "-roster", ...(etcd.length > 0 ? ["-etcd"] : [])].map((part) => ({
      kind: "Command",
      name: `${cluster}${part}-dissolve`,
      path: "name",
      given: cluster,
    })),
  ];
}

const noMachines = { controlPlanes: [], loadBalancers: [], etcd: [], workerPools: [] };

/** Reports different user-chosen names that would produce the same resource name. */
export function nameProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  const first = new Map<string, DerivedName>();
  return clusterNames("<cluster>", plan, paths).flatMap((each) => {
    const { kind, name, given, path } = each;
    const other = first.get(`${kind} ${name}`);
    if (other === undefined) first.set(`${kind} ${name}`, each);
    // Skip a name that the user wrote twice, because other checks report that error.
    if (other === undefined || other.given === given) return [];
    const owner = path.replace(/\.name$/, "");
    const message =
      `"${other.given}" and "${given}" of ${owner} would both produce the resource name "${name}"; ` +
      "rename one of them";
    return [{ path: other.path, message }];
  });
}
