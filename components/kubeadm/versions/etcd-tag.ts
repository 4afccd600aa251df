import { minorOf } from "../../util/versions";

/** The settings that decide which image tag a stacked etcd gets. */
export interface EtcdTagRecord {
  generation: string;
  /** The Kubernetes version. */
  version?: string;
  etcdTag?: string;
}

/** kubeadm-ha 0.4 and earlier did not record the tag. These are their tags for the rows that may differ today. */
const unrecordedTags: Partial<Record<string, string>> = { "1.37": "3.7.0-0", "1.38": "" };

/**
 * Returns the image tag for a stacked etcd. A new cluster and a new Kubernetes version get the tag of the version
 * table. Otherwise the cluster keeps its tag, so that an update of kubeadm-ha alone restarts no member.
 */
export function selectEtcdTag(previous: EtcdTagRecord | undefined, wanted: Required<EtcdTagRecord>): string {
  if (previous?.generation !== wanted.generation || previous.version !== wanted.version) return wanted.etcdTag;
  return previous.etcdTag ?? unrecordedTags[minorOf(wanted.version)] ?? wanted.etcdTag;
}
