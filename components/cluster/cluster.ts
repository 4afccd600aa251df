import * as pulumi from "@pulumi/pulumi";
import { ControlPlane, controlPlaneFiles, Init } from "../control-plane/control-plane";
import { leaveStep } from "../control-plane/leave";
import { clusterRanges } from "../kubeadm/ranges";
import { encryptionKeys, identity } from "../kubeadm/security";
import { balance } from "../load-balancer/load-balancer";
import { LoadBalancerKind } from "../load-balancer/options";
import type { MachineArgs } from "../machine/machine";
import { Cni, Network, namespacesOf } from "../network/network";
import { NetworkCheck } from "../network/verify";
import { EncryptionKeys } from "../pki/encryption-keys";
import { Inventory } from "../remote/inventory";
import { lifeOf } from "../remote/life";
import { Rollout } from "../rollout/rollout";
import { Admission } from "../roster/admission";
import { dissolution } from "../roster/dissolution";
import { Roster } from "../roster/roster";
import { InstallMode } from "../software/options";
import { formerly } from "../values/identity";
import { Worker } from "../workers/workers";
import type { KubeadmClusterArgs } from "./args";
import { backupFiles, shownOf } from "./backup";
import { clusterCertificates } from "./certificates";
import { checkCluster } from "./checked";
import { joinCredentials, revoke } from "./credentials";
import { endpointOf } from "./endpoint";
import { etcdOnMachines } from "./etcd";
import { formerCluster, formerEtcdPki, formerWorkers } from "./former";
import { clusterGuard } from "./guard";
import { nodeNetworks, nodeSoftware, prepareNodes } from "./hosts";
import { exportedKubeconfig, warnIfUnreachable } from "./kubeconfig";

/** A highly available Kubernetes control plane, made with kubeadm on machines that are there. */
export class KubeadmCluster extends pulumi.ComponentResource {
  /** Where clients reach the API, as `host:port`. */
  readonly endpoint: pulumi.Output<string>;
  /** What clients verify API servers with: the cluster CA's certificate in PEM, with its issuers up to the root. */
  readonly caCertificate: pulumi.Output<string>;
  /** A kubeconfig for a user of `kubeadm:cluster-admins`. A secret; it works once the cluster is up. */
  readonly kubeconfig: pulumi.Output<string>;

  constructor(name: string, args: KubeadmClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    const { release, validated } = checkCluster(name, args, opts?.parent);
    const {
      controlPlanes,
      loadBalancers = [],
      workerPools = [],
      etcdMachines = [],
      authorities,
      giveUp,
      ...plain
    } = args;
    const { kubernetesVersion, cni = Cni.Flannel, imageRepository, security, protect, generation = "1" } = args;
    const { install = { mode: InstallMode.Preinstalled }, endpointName, schedulable = false } = args;
    const shown = { ...shownOf(plain), cni };
    super("kubeadm-ha:index:KubeadmCluster", name, shown, pulumi.mergeOptions(lifeOf(opts), formerly(formerCluster)));
    const { endpoint, alsoAt } = endpointOf(args);
    const guard = clusterGuard(name, args, { endpoint, validated }, this);
    const { removals } = guard;
    const parent = { parent: this, dependsOn: guard.passed };
    const workers = workerPools.flatMap((pool) => pool.machines.map((machine) => ({ pool, machine })));
    const workerMachines = workers.map(({ machine }) => machine);
    const namespaces = namespacesOf[cni];
    const life = { machines: controlPlanes, endpoint, options: args, generation };

    // Machines, all at once.
    const prepared = { kubernetesVersion, release, install, imageRepository, endpointName };
    const software = nodeSoftware(prepared);
    const externalEtcd = etcdMachines.length > 0;
    const { podCidr } = clusterRanges(args);
    const needs = nodeNetworks(!externalEtcd && !args.etcdEndpoints, cni === Cni.Flannel ? podCidr : undefined);
    const prepare = (machines: MachineArgs[], role: "controlPlane" | "worker") =>
      prepareNodes(name, machines, software[role], prepared, parent, needs[role]);
    const ready = prepare(controlPlanes, "controlPlane");
    const hosts = ready.map(({ software }) => software);
    const workerHosts = prepare(workerMachines, "worker").map(({ software }) => software);

    // CAs, etcd and load balancers need no API server.
    const backup = backupFiles(args.backup, install, args.certificates);
    const ca = clusterCertificates(name, { ...life, ready: hosts[0], externalEtcd, authorities, protect }, parent);
    const { caCertificate } = ca;
    const etcd = externalEtcd
      ? etcdOnMachines(
          name,
          {
            machines: etcdMachines,
            install,
            backup,
            options: args.etcd,
            tlsMinVersion: security?.tlsMinVersion,
            certificates: args.certificates,
            authority: ca.etcd,
            protect,
            generation,
            former: formerEtcdPki(name, this, opts),
            removals,
          },
          parent,
        )
      : undefined;
    const etcdEndpoints = etcd?.cluster.endpoints ?? args.etcdEndpoints;
    const { proxy, timeSync } = install;
    const balanced = { machines: loadBalancers, controlPlanes, caCertificate: ca.trusted, proxy, timeSync, removals };
    const balancing = balance(name, { ...args.loadBalancer, ...balanced }, parent);
    const { loadBalancers: balancers, shared: address } = balancing;

    const keys = encryptionKeys(security);
    const names = keys.filter((key) => key !== identity);
    const encryption = new EncryptionKeys(`${name}-pki-encryption`, { names }, parent);
    const shared = {
      endpoint,
      alsoAt,
      options: args,
      backup,
      software: software.controlPlane,
      pki: pulumi.all([ca.files, etcd?.certificates.client]).apply(([files, client]) => ({ ...files, ...client })),
      etcdEndpoints,
      etcdTag: release.etcd,
      encryptionKeys: encryption.keys,
      removals,
    };

    // How each of them leaves is known before anything is made of one, whatever becomes of the rest.
    const members = controlPlanes.map(
      (machine, i) =>
        new ControlPlane(`${name}-${machine.name}`, { ...shared, machine, namespaces, host: ready[i].host }, parent),
    );
    const kept = { ...parent, protect };
    // A destroy that this refuses, as by `protect`, must not have ended the load balancers by then.
    const leaves = [...members.map(({ leave }) => leave), ...balancers, ...(address ? [address] : [])];
    // Where machines make the CA themselves, it is known too late.
    const known = ca.pki && caCertificate;
    const dissolved = dissolution(
      name,
      { machines: controlPlanes, before: [...leaves, ...balancing.leaves], caCertificate: known },
      kept,
    );

    // The cluster. `kubeadm init` reaches its own API server through the endpoint; the other hosts may still be getting
    // their software.
    const init = new Init(
      name,
      { ...shared, machines: controlPlanes, namespaces, generation },
      { ...parent, dependsOn: [hosts[0], ...balancers, ...(etcd ? [etcd.cluster] : []), dissolved] },
    );
    const made = { ...parent, dependsOn: init };
    const told = { caCertificate, generation: args.generation };
    const nodes = [...controlPlanes, ...workerMachines];
    const admission = new Admission(`${name}-admission`, { ...told, controlPlanes, nodes }, made);
    // What a join waits for comes before it: the engine does so many steps at once, and joins may be all of them.
    const flannel = {
      ...told,
      machines: controlPlanes,
      endpoint,
      podCidr,
      image: release.flannel,
      pluginImage: release.flannelPlugin,
      install,
      softwareFiles: software.worker,
      software: [...hosts, ...workerHosts],
    };
    const network = cni === Cni.Flannel ? [new Network(`${name}-network`, flannel, made)] : [];
    const joinable = [init, admission, ...network];

    // Who joins, joins first.
    const credentials = joinCredentials(name, { ...life, workers: workerMachines, hosts, ca, etcdEndpoints }, made);
    const { kubeconfig } = credentials;
    const roles = { "control-plane": controlPlanes, worker: workerMachines, "load-balancer": loadBalancers };
    const listed = { ...roles, etcd: etcdMachines };
    const inventory = { name, kubernetesVersion, kubeconfig, etcdEndpoints: args.etcdEndpoints, machines: listed };
    new Inventory(`${name}-inventory`, inventory, parent);
    const up = members.map((member, i) => member.join([...joinable, hosts[i], ...credentials.forControlPlane[i]]));
    const worker = { controlPlanes, endpoint, caCertificate, namespaces, software: software.worker, options: args };
    // kubeadm asks for some things once, and NGINX may lead it to an API server that has only just begun.
    const settled = args.loadBalancer?.kind === LoadBalancerKind.Nginx ? members : [];
    const joined = workers.map(
      ({ pool, machine }, i) =>
        new Worker(
          `${name}-${machine.name}`,
          { ...worker, machine, pool, removals, discovery: credentials.discovery[machine.name] },
          { ...parent, dependsOn: [...joinable, workerHosts[i], ...credentials.forWorkers, ...settled] },
        ),
    );
    const all = [...members, ...joined];
    revoke(name, { ...life, credentials, joined: all }, parent);

    const former = formerWorkers(name, { machine: controlPlanes[0], removals }, this, opts);
    guard.recordAfter([...up, ...(etcd?.cluster.joined ?? []), former.then(({ urn }) => urn)]);

    // Then what lives is changed, and who is not in the lists any more leaves.
    const rollout = new Rollout(
      `${name}-rollout`,
      {
        etcd: etcd?.turns ?? [],
        controlPlanes: controlPlanes.map((machine) => ({ machine, files: controlPlaneFiles(machine, shared) })),
        workers: workers.map(({ machine }, i) => ({ machine, files: joined[i].files })),
        kubernetesVersion,
        pki: shared.pki,
        encryptionKeys: keys,
        namespaces,
        maxUnavailable: args.upgrade?.maxUnavailable,
      },
      { ...parent, dependsOn: [...all, ...(etcd ? [etcd.members] : [])] },
    );
    const roster = new Roster(
      `${name}-roster`,
      {
        controlPlanes,
        pools: workerPools,
        schedulable,
        voters: etcdEndpoints === undefined,
        leave: leaveStep(shared),
        told: admission.told,
      },
      pulumi.mergeOptions(parent, { dependsOn: rollout.turns }),
    );
    // A destroy also has to tell who is in the cluster by the last run that came to its end, and in no list any more.
    dissolution(name, { suffix: "-roster", machines: controlPlanes, before: [roster], caCertificate }, kept);

    // Finally, verify the result as a user would.
    const exported = exportedKubeconfig(kubeconfig, args.kubeconfigEndpoint);
    const repeatOn = [...network.map(({ revision }) => revision), args.kubeconfigEndpoint ?? "", generation];
    const check = new NetworkCheck(
      `${name}-network-check`,
      { controlPlanes, nodes, cni, dnsDomain: args.dnsDomain ?? "cluster.local", caCertificate, repeatOn },
      { ...parent, dependsOn: roster },
    );
    const checked = warnIfUnreachable(exported, check.ran, this);

    this.endpoint = endpoint;
    this.caCertificate = ca.trusted;
    // Whoever uses the kubeconfig thereby waits for every control plane. Before there is a cluster it is not known: a
    // provider would ask for one in a preview.
    this.kubeconfig = pulumi.all([exported, init.init.id, ...up]).apply(([text]) => text);
    // `checked` has no value. It keeps a component package running until the warning is logged.
    this.registerOutputs({ endpoint, caCertificate: ca.trusted, kubeconfig: this.kubeconfig, checked });
  }
}
