import { ours, policy, type ResourceCheck } from "./policy";

/** Secrets are in etcd, and etcd is on disks and in backups. */
export const encryptedSecrets = policy({
  name: "encrypted-secrets",
  description: "Secrets are encrypted in etcd.",
  judges: {
    [ours("KubeadmCluster")]: ({ props }) =>
      props.security?.encryption?.keys?.[0] === "identity"
        ? ["security.encryption.keys begins with identity, which writes Secrets in clear; expected: a key first"]
        : [],
  },
});

interface BackupConfig {
  copied?: boolean;
}

const backupProblems: ResourceCheck<BackupConfig> = ({ props }, { copied = false }) => {
  // Whose etcd it is sees to them.
  if (props.etcdEndpoints !== undefined) return [];
  if (!props.backup) return ["there are no backups of etcd; expected: `backup`, {} at least"];
  if (copied && !props.backup.copyTo)
    return ["backups stay on the machines that they are of; expected: `backup.copyTo`, a place off them"];
  return [];
};

/** Without a backup a lost quorum is a lost cluster. */
export const backups = policy<BackupConfig>({
  name: "backups",
  description: "etcd is backed up.",
  configSchema: {
    properties: {
      copied: { type: "boolean", default: false, description: "Whether backups are copied off their machines, too." },
    },
  },
  judges: { [ours("KubeadmCluster")]: backupProblems, [ours("ExternalEtcd")]: backupProblems },
});

/** Whoever loses a CA makes the cluster anew. */
export const protectedAuthorities = policy({
  name: "protected-authorities",
  description: "CAs refuse to be deleted or replaced.",
  judges: {
    "tls:index/selfSignedCert:SelfSignedCert": ({ name, props, opts }) =>
      props.isCaCertificate && !opts.protect
        ? [`the CA ${name} may be deleted by any \`pulumi up\`; expected: \`protect\`, as it is by default`]
        : [],
  },
});

const world = ["0.0.0.0/0", "::/0"];
const apiPort = 6443;

/** Only AWS's rules are in a program; what else stands in front of an API, nobody knows here. */
export const closedApi = policy({
  name: "closed-api",
  description: "Not the whole world reaches the API: who does is in a list.",
  judges: {
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": ({ props }) => {
      const { cidrIpv4, cidrIpv6, ipProtocol, fromPort = 0, toPort = 65_535 } = props;
      const open = [cidrIpv4, cidrIpv6].find((range) => world.includes(range));
      return open && ["tcp", "-1"].includes(ipProtocol) && fromPort <= apiPort && apiPort <= toPort
        ? [`${open} reaches the API, and that is everybody; expected: \`apiCidrs\` with the ranges of those who use it`]
        : [];
    },
  },
});
