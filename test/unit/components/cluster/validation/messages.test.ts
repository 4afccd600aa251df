// The exact wording of the messages from components/cluster/validation/. The other tests check only paths and key
// words, so rewording a message changes only this file's snapshot. Add a case here for each new message.

import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import type { KubeadmClusterArgs } from "../../../../../components";
import { validateCluster } from "../../../../../components/cluster/validation/cluster-spec";
import { hostKey, sshKey, staticConfig } from "../../../../support/fixtures";
import { problems } from "../../../../support/problems";
import { errorLines } from "./expected";

const machine = (name: string, host: number, fields: object = {}) => ({
  name,
  address: `10.0.0.${host}`,
  hostKey,
  ...fields,
});
/** Returns one machine for each object in `fields`, named `<role>-1`, `<role>-2` and so on. */
const machineList = (role: string, firstHost: number, ...fields: object[]) =>
  fields.map((each, i) => machine(`${role}-${i + 1}`, firstHost + i, each));
const controlPlanes = (...fields: object[]) => ({ controlPlanes: machineList("cp", 11, ...fields) });
const loadBalancers = (...fields: object[]) => ({ loadBalancers: machineList("lb", 1, ...fields) });
const etcdMachines = (...fields: object[]) => ({ etcd: machineList("etcd", 21, ...fields) });

const ownEndpoint = (controlPlaneEndpoint: string) => ({
  cluster: { controlPlaneEndpoint },
  machines: loadBalancers(),
});
const managerFlags = (extraArgs: object) => ({ controllerManager: { extraArgs } });
const dualStack = { podCidr: "10.244.0.0/16,fd00:10:244::/56", serviceCidr: "10.96.0.0/12,fd00:10:96::/112" };
const secondAddresses = [11, 12, 13].map((host) => ({ secondAddress: `2001:db8::${host}` }));
const recipients = [`age1${"q".repeat(58)}`];
const volume = { name: "webhook", hostPath: "/etc/webhook", mountPath: "/etc/webhook" };
const auditPolicy = (fields: object) => JSON.stringify({ apiVersion: "audit.k8s.io/v1", kind: "Policy", ...fields });

/** Changes to a valid stack configuration. Each name starts with the validator file that the case covers. */
const configurations: Record<string, { cluster?: object; machines?: object; authorities?: object }> = {
  "audit-policy: wrong kind": { cluster: { security: { audit: { policy: "kind: Pod" } } } },
  "audit-policy: invalid levels and stages": {
    cluster: { security: { audit: { policy: auditPolicy({ omitStages: ["Start"], rules: [{}, { level: "All" }] }) } } },
  },
  "audit-policy: invalid selectors": {
    cluster: {
      security: {
        audit: {
          policy: auditPolicy({
            rules: [{ level: "None", nonResourceURLs: ["healthz"], resources: [{ resourceNames: ["a"] }] }],
          }),
        },
      },
    },
  },
  "backup: schedule, retention and recipients": {
    cluster: {
      backup: {
        schedule: "@daily",
        keep: 0,
        keepDays: 0,
        directory: "backups",
        recipients: ["alice", "AGE-SECRET-KEY-1Q"],
      },
    },
  },
  "backup: invalid destination": { cluster: { backup: { copyTo: { url: "ftp://example.com/prod" } } } },
  "backup: incomplete SFTP destination": {
    cluster: { backup: { recipients, copyTo: { url: "sftp://backup@10.0.0.9/srv/prod", region: "eu-central-1" } } },
  },
  "backup: invalid S3 destination": {
    cluster: { backup: { recipients, copyTo: { url: "s3://bucket/prod", endpoint: "s3.local", accessKeyId: "id\n" } } },
  },
  "certificates: custom CA in mode kubeadm": {
    cluster: { certificates: { mode: "kubeadm", validityDays: 400, authorityValidityDays: 300 } },
    authorities: { cluster: { certificate: "/etc/ca.crt", privateKey: "/etc/ca.key" } },
  },
  "component-configs: reserved fields": {
    cluster: {
      kubelet: {
        kind: "KubeletConfiguration",
        clusterDomain: "example.internal",
        containerRuntimeEndpoint: "unix:///run/crio.sock",
        healthzPort: 1,
        registerNode: false,
        runOnce: true,
        staticPodPath: "/etc/pods",
      },
      kubeProxy: { clusterCIDR: "10.244.0.0/16", hostnameOverride: "cp-1" },
    },
  },
  "component-configs: invalid kubelet values": {
    cluster: {
      kubelet: {
        maxPods: -1,
        failSwapOn: "no",
        syncFrequency: 60,
        systemReserved: { cpu: 1 },
        featureGates: { NodeSwap: "true" },
        cgroupDriver: "cgroupfs",
        clusterDNS: "10.96.0.10",
        imageGCLowThresholdPercent: 90,
        maxParallelImagePulls: 5,
        shutdownGracePeriodCriticalPods: "10s",
        cpuManagerPolicy: "Static",
        containerLogMaxSize: "10MB",
        kubeReserved: { memory: "1GB" },
      },
    },
  },
  "component-configs: invalid kube-proxy values": {
    cluster: {
      kubeProxy: { mode: "userspace", bindAddress: "eth0", metricsBindAddress: "localhost", oomScoreAdj: 2000 },
    },
  },
  "endpoint: no load balancer": { machines: loadBalancers() },
  "endpoint: two load balancers without a virtual IP": { machines: loadBalancers({}, {}) },
  "endpoint: controlPlaneEndpoint with load balancer settings": {
    cluster: {
      controlPlaneEndpoint: "api.example.com:6443",
      endpointName: "api.example.com",
      loadBalancer: { kind: "nginx" },
    },
  },
  "endpoint: no port": ownEndpoint("api.example.com"),
  "endpoint: loopback address": ownEndpoint("127.0.0.1:6443"),
  "endpoint: address of one machine": ownEndpoint("10.0.0.11:6443"),
  "endpoint: Service address": ownEndpoint("10.96.0.1:443"),
  "endpoint: malformed endpointName and kubeconfigEndpoint": {
    cluster: { endpointName: "API.example.com", kubeconfigEndpoint: "https://api.example.com" },
  },
  "endpoint: loopback endpointName": { cluster: { endpointName: "localhost" } },
  "endpoint: cluster-internal endpointName": { cluster: { endpointName: "kubernetes.default" } },
  "endpoint: endpointName of one machine": { cluster: { endpointName: "cp-1" } },
  "endpoint: virtual IP inside podCidr": { cluster: { loadBalancer: { virtualAddress: "10.244.0.10" } } },
  "etcd: external etcd": {
    cluster: { etcd: { dataDir: "/etc/etcd" }, patches: [{ target: "etcd", patch: "{}" }] },
    machines: etcdMachines({}, {}),
  },
  "etcd: values that are too small or incomplete": {
    cluster: {
      etcd: {
        snapshotCount: 0,
        quotaBackendBytes: 8,
        heartbeatInterval: 300,
        autoCompactionMode: "revision",
        dataDir: "etcd",
      },
    },
  },
  "etcd: values that are too large or unsuitable": {
    cluster: {
      etcd: {
        electionTimeout: 60000,
        autoCompactionMode: "revision",
        autoCompactionRetention: "8h",
        dataDir: "/tmp/etcd",
      },
    },
  },
  "etcd: retention, flags and environment variables": {
    cluster: {
      etcd: {
        autoCompactionMode: "periodic",
        autoCompactionRetention: "1000",
        extraArgs: { "snapshot-count": "5", name: "etcd" },
        extraEnvs: { ETCD_MAX_WALS: "9" },
      },
    },
  },
  "etcd-endpoints: empty list": { cluster: { etcdEndpoints: [], certificates: { mode: "kubeadm" } } },
  "etcd-endpoints: malformed URL and conflicting settings": {
    cluster: { etcdEndpoints: ["10.0.0.41:2379"], backup: {} },
    machines: etcdMachines({}, {}, {}),
  },
  "families: IPv6 podCidr with IPv4 nodes": { cluster: { podCidr: "fd00:10:244::/56" } },
  "families: IPv6 addresses in an IPv4 cluster": {
    cluster: { controlPlaneEndpoint: "[2001:db8::100]:6443" },
    machines: {
      ...controlPlanes({ address: "2001:db8::11" }, { secondAddress: "2001:db8::12" }, {}),
      ...loadBalancers(),
      ...etcdMachines({ secondAddress: "2001:db8::21" }, {}, {}),
    },
  },
  "families: dual-stack node without a second address": {
    cluster: dualStack,
    machines: controlPlanes({}, ...secondAddresses.slice(1)),
  },
  "flag-names: unknown names and invalid values": {
    cluster: {
      apiServer: {
        extraArgs: { "max-request-inflight": "1", "event-ttl": "1 day", "enable-admission-plugins": "podSecurity" },
      },
      scheduler: { extraArgs: { profiling: "no", v: "high" } },
      featureGates: { nodeSwap: true, GitRepoVolumeDriver: true },
      kubelet: { maxPod: 50 },
    },
  },
  "flags: reserved and unsafe flags": {
    cluster: {
      apiServer: {
        extraArgs: {
          "--v": "2",
          "advertise-address": "10.0.0.11",
          "allow-privileged": "false",
          "authorization-mode": "RBAC",
          "bind-address": "127.0.0.1",
          "event-ttl": "1h\n",
          "feature-gates": "NodeSwap=true",
          "secure-port": "443",
          "service-cluster-ip-range": "10.96.0.0/12",
          "tls-cert-file": "/etc/my.crt",
        },
      },
      ...managerFlags({ "cluster-cidr": "10.244.0.0/16", "use-service-account-credentials": "false" }),
      scheduler: { extraArgs: { "leader-elect": "false", "leader-elect-retry-period": "1s", "secure-port": "1" } },
    },
  },
  "install: bundle": { cluster: { install: { mode: "bundle", source: "bundle", sha256: "abc", keyUrl: "a" } } },
  "install: packages": {
    cluster: {
      install: {
        mode: "packages",
        repository: "pkgs.k8s.io",
        keyFingerprint: "9A296436",
        containerdVersion: "v2.2",
        etcdArchive: "etcd.tar.gz",
        proxy: { http: "proxy:3128", https: "http://me:secret@proxy:3128", noProxy: ["a,b"] },
      },
    },
  },
  "install: preinstalled": { cluster: { install: { mode: "preinstalled", registries: [] } } },
  "machines: count, names and addresses": {
    machines: controlPlanes(
      { name: "CP_1" },
      { address: "10.0.0.11" },
      { address: "cp-3.example.com" },
      { address: "127.0.0.1" },
    ),
  },
  "network: malformed CIDRs": { cluster: { podCidr: "10.244.0.1/16", serviceCidr: "10.96.0.0/16, fd00:10:96::/112" } },
  "network: too many CIDRs": {
    cluster: { podCidr: "10.244.0.0/16,10.245.0.0/16", serviceCidr: "10.96.0.0/16,10.97.0.0/16,10.98.0.0/16" },
  },
  "network: large CIDRs that overlap": { cluster: { podCidr: "10.0.0.0/7", serviceCidr: "10.128.0.0/9" } },
  "network: small and unroutable CIDRs": { cluster: { podCidr: "10.244.0.0/23", serviceCidr: "127.0.0.0/30" } },
  "network: node subnets that are too large": {
    cluster: { podCidr: "10.240.0.0/20", ...managerFlags({ "node-cidr-mask-size": "20" }) },
  },
  "network: mask size flag that kubeadm ignores": {
    cluster: { podCidr: "10.244.0.0/26", ...managerFlags({ "node-cidr-mask-size": "28" }) },
  },
  "network: malformed mask size": { cluster: managerFlags({ "node-cidr-mask-size": "/26" }) },
  "network: mask size for an unused IP family": { cluster: managerFlags({ "node-cidr-mask-size-ipv6": "80" }) },
  "network: one mask size in a dual-stack cluster": {
    cluster: { ...dualStack, ...managerFlags({ "node-cidr-mask-size": "26" }) },
    machines: controlPlanes(...secondAddresses),
  },
  "nodes: labels, zone, provider ID and DNS names": {
    machines: controlPlanes(
      { labels: { "a b": "c", disk: "fast ssd", "node-role.kubernetes.io/edge": "", "kubeadm-ha/pool": "general" } },
      { zone: "zone a", providerId: "i-0123" },
      { dnsNames: ["CP-3.example.com"] },
    ),
  },
  "oidc: malformed and empty values": {
    cluster: {
      security: {
        oidc: {
          issuerUrl: "http://login.example.com",
          clientId: "",
          usernameClaim: "",
          requiredClaims: { "": "a" },
          caCertificate: "ca",
        },
      },
    },
  },
  "oidc: service account issuer": {
    cluster: {
      security: { oidc: { issuerUrl: "https://kubernetes.default.svc.cluster.local", clientId: "kubernetes" } },
    },
  },
  "options: version and names": {
    cluster: {
      kubernetesVersion: "1.19.4",
      dnsDomain: "Cluster.local",
      extraSans: ["api example"],
      imageRepository: "https://registry.example.com",
      ignorePreflightErrors: ["Swap,NumCPU"],
      leaderElection: { leaseDuration: "15" },
    },
  },
  "options: leader election and patches": {
    cluster: {
      leaderElection: { renewDeadline: "20s", retryPeriod: "18s" },
      patches: [
        { target: "kube-proxy", patch: "patch.yaml" },
        { target: "kube-apiserver", type: "json", patch: "spec: {}" },
        { target: "kube-apiserver", type: "json", patch: '[{"op":"set","path":"/spec"}]' },
      ],
    },
  },
  "pods: volumes and environment variables": {
    cluster: {
      apiServer: { extraVolumes: [{ ...volume, name: "k8s-certs", mountPath: "/etc/kubernetes" }] },
      controllerManager: { extraVolumes: [{ ...volume, name: "Web_Hook", hostPath: "webhook" }] },
      scheduler: { extraVolumes: [volume, volume], extraEnvs: { "1A": "b", TOKEN: "a\n" } },
    },
  },
  "registries: mirrors and credentials": {
    cluster: {
      install: {
        mode: "packages",
        registryMirrors: {
          "https://ghcr.io": "mirror.example.com",
          "quay.io": "https://me:secret@mirror.example.com",
          "docker.io": "http://cache.example.com",
        },
        registries: [
          { host: "https://example.com", ca: "/etc/ca.crt", skipVerify: true },
          { host: "cache.example.com", password: "" },
          { host: "cache.example.com", username: "a:b" },
        ],
      },
    },
  },
  "resource-names: colliding resource names": {
    cluster: { security: { encryption: { keys: ["new", "old"] } } },
    machines: controlPlanes({}, { name: "cp-1-key" }, {}),
  },
  "options: a drain timeout without a unit": { cluster: { upgrade: { drainTimeout: "600" } } },
  "schema: unknown keys and wrong types": {
    cluster: {
      upgrade: { maxUnavailable: 0, drain: true },
      cni: "calico",
      backup: null,
      schedulable: "true",
      generation: 2,
    },
  },
  "security: keys, namespaces, paths and flags": {
    cluster: {
      security: {
        encryption: { keys: ["Key_1", "a", "a"] },
        podSecurity: { exemptNamespaces: ["Ingress", "kube-system", "a", "a"] },
        anonymousPaths: ["/livez/*"],
      },
      apiServer: { extraArgs: { "anonymous-auth": "false" } },
      kubelet: { serverTLSBootstrap: false },
    },
  },
  "security: no encryption key": { cluster: { security: { encryption: { keys: [] } } } },
  "security-schema: values that are not allowed": {
    cluster: { security: { tlsMinVersion: "TLS1.1", audit: { maxAge: -1 }, podSecurity: { enforce: "strict" } } },
  },
  "workers: pool names, labels and taints": {
    machines: {
      workerPools: [
        { name: "GPU", machines: [], labels: { "a b": "c", disk: "fast ssd", "kubeadm-ha/pool": "gpu" } },
        { name: "general", machines: [], taints: Array(2).fill({ key: "gpu", effect: "NoSchedule" }) },
        { name: "general", machines: [] },
      ],
    },
  },
};

test.for(Object.entries(configurations))("%s", ([, { cluster, machines, ...rest }]) => {
  const found = problems({
    ...staticConfig,
    machines: { source: "static", ...controlPlanes({}, {}, {}), ...loadBalancers({}), ...machines },
    cluster: { ...staticConfig.cluster, ...cluster },
    ...rest,
  });
  expect(found.join("\n")).toMatch(/^the configuration has/);
  expect(found.join("\n")).toMatchSnapshot();
});

// The remaining messages need values that only a program can pass: Outputs, and machines from AwsMachines.

const ssh = { privateKey: sshKey, hostKey };
const node = (name: string, host: number, fields: object = {}) => ({
  name,
  address: `10.77.0.${host}`,
  ssh,
  ...fields,
});
const specOf = (args: object) =>
  validateCluster("prod", {
    kubernetesVersion: "1.36.3",
    controlPlanes: [1, 2, 3].map((i) => node(`cp-${i}`, 10 + i)),
    loadBalancers: [node("lb-1", 1)],
    ...args,
  } as KubeadmClusterArgs);

const onAws = (architecture: string) => ({
  aws: {
    instanceType: "any",
    architecture,
    zone: "a",
    subnet: "a",
    vpcCidr: "10.77.0.0/16",
    networkLoadBalancer: true,
  },
});
const awsNodes = ["x86_64", "x86_64", "arm64"].map((each, i) => node(`cp-${i + 1}`, 11 + i, onAws(each)));

const componentArguments: Record<string, object> = {
  "aws: unsupported options": {
    controlPlanes: awsNodes,
    loadBalancers: [1, 2].map((i) => node(`lb-${i}`, i, onAws("x86_64"))),
    loadBalancer: { virtualAddress: "10.77.0.3" },
    serviceCidr: "10.77.128.0/20",
    install: { mode: "bundle", source: "/srv/bundle", sha256: "a".repeat(64) },
    etcd: { dataDir: "/data/etcd" },
    security: { tlsMinVersion: "TLS1.3" },
  },
  "aws: dual-stack CIDRs": {
    controlPlanes: awsNodes.map((each, i) => ({ ...each, ...secondAddresses[i] })),
    ...dualStack,
  },
  "cluster-spec: machine lists that are not lists": { controlPlanes: undefined, loadBalancers: {} },
  "cluster-spec: an Output where a plain value is required": { podCidr: pulumi.output("10.244.0.0/16") },
  "cluster-spec: etcdMachines in paths and messages": {
    etcdMachines: [node("etcd-1", 21), node("etcd-1", 22)],
  },
};

test.for(Object.entries(componentArguments))("%s", ([, args]) => {
  const message = errorLines(() => specOf(args)).join("\n");
  expect(message).toMatch(/^KubeadmCluster "prod" has/);
  expect(message).toMatchSnapshot();
});

test("secret-options: invalid secret values", async () => {
  const { validated } = specOf({
    apiServer: { extraArgs: { "authorization-mode": pulumi.secret("Webhook") } },
    patches: [{ target: "etcd", patch: pulumi.secret("not a patch") }],
  });
  await expect(validated).rejects.toThrowErrorMatchingSnapshot();
});
