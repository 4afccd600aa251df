// The values that the phases pass to each other.

import type * as pulumi from "@pulumi/pulumi";
import type { Addons } from "../../addons/addons";
import type { ControlPlane, ControlPlaneArgs, Init } from "../../control-plane/control-plane";
import type { Software } from "../../host/software";
import type { Balancers } from "../../load-balancer/load-balancer";
import type { ApiProxies } from "../../load-balancer/node-local/node-local";
import type { NodeAllowlist } from "../../membership/allowlist";
import type { Membership } from "../../membership/membership";
import type { ClusterDns } from "../../network/dns";
import type { Network } from "../../network/network";
import type { Authority, LeafKeyOptions } from "../../pki/authority";
import type { Keys } from "../../pki/keys";
import type { Recovery } from "../../recovery/recovery";
import type { InputName } from "../../remote/step-kinds";
import type { Rollout, RolloutRole } from "../../rollout/rollout";
import type { EtcdOnMachines } from "../etcd";
import type { nodeSoftware, Prepared } from "../hosts";

/** The result of each phase, in the order of the phases. */
export interface Results {
  hosts: Hosts;
  pki: ClusterPki;
  /** Undefined unless the cluster has `etcdMachines`. */
  etcd: EtcdOnMachines | undefined;
  balancers: Balancers;
  /** Undefined unless `loadBalancer.nodeLocal` is set. */
  proxies: ApiProxies | undefined;
  controlPlane: {
    /** The configuration that all control-plane nodes share. */
    args: ControlPlaneArgs;
    members: ControlPlane[];
    init: Init;
  };
  /** Empty if the cluster has a different CNI. */
  flannel: Network[];
  joined: {
    /** Each Output resolves when its node has joined. */
    controlPlanes: pulumi.Output<string>[];
    workers: RolloutRole<InputName<"updateWorker">>;
    /** The resources of all nodes, and the step that updates their proxies, for use in `dependsOn`. */
    nodes: pulumi.Resource[];
    allowlist: NodeAllowlist;
    /** The administrator's kubeconfig. It is a secret. */
    kubeconfig: pulumi.Output<string>;
  };
  /** Undefined if the cluster lists no add-ons. */
  addons: Addons | undefined;
  recovery: {
    component: Recovery;
    /** The steps that give the machines of an external etcd the keys for their backups. */
    keySteps: pulumi.Resource[];
  };
  rollout: Rollout;
  membership: Membership;
  dns: ClusterDns;
  changes: Changes;
}

/** The results of earlier phases that a phase uses or waits for. */
export type Earlier<Name extends keyof Results> = Pick<Results, Name>;

export interface Hosts {
  /** The files that the software installation script reads, for control-plane nodes and for workers. */
  files: ReturnType<typeof nodeSoftware>;
  controlPlanes: Prepared<Software>[];
  workers: Prepared<Software>[];
}

export interface ClusterPki {
  /** The cluster CA's certificate in PEM. During a rotation, the certificate of the second key set follows. */
  caCertificate: pulumi.Output<string>;
  /** The CA certificate, followed by its issuers if it is an intermediate CA. */
  trusted: pulumi.Output<string>;
  /** The PEM files that every control-plane node receives, by path relative to `/etc/kubernetes/pki`. */
  files: pulumi.Output<Record<string, string>>;
  /** The etcd CA, if the Pulumi program creates it. */
  etcd?: Authority;
  /** Signs the certificates of administrators and workers. Undefined if the CA key exists only on the machines. */
  signer?: Keys;
  signerChanges?: LeafKeyOptions["signerChanges"];
}

/** The last steps that change the cluster. The promises resolve after the Pulumi state has been read. */
interface Changes extends Earlier<"membership" | "dns"> {
  remainingAddons: Promise<pulumi.Resource[]>;
  rotation: Promise<pulumi.Resource[]>;
}

/** Converts the changes into a value for `dependsOn`. */
export async function listSteps({ membership, dns, remainingAddons, rotation }: Changes): Promise<pulumi.Resource[]> {
  return [membership, dns, ...(await Promise.all([remainingAddons, rotation])).flat()];
}
