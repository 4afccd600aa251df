import { ours, policy, type ResourceCheck } from "./policy";

/** Without encryption, anyone with access to an etcd disk or a backup can read the Secrets. */
export const encryptedSecrets = policy({
  name: "encrypted-secrets",
  description: "Secrets are encrypted in etcd.",
  judges: {
    [ours("KubeadmCluster")]: ({ props }) =>
      props.security?.encryption?.keys?.[0] === "identity"
        ? [
            "security.encryption.keys starts with identity, so Secrets are stored unencrypted; " +
              "expected: an encryption key as the first entry",
          ]
        : [],
  },
});

interface BackupConfig {
  copied?: boolean;
}

const backupProblems: ResourceCheck<BackupConfig> = ({ props }, { copied = false }) => {
  // The operator of an existing etcd cluster is responsible for its backups.
  if (props.etcdEndpoints !== undefined) return [];
  if (!props.backup) return ["etcd backups are not enabled; expected: `backup` is set, at least to {}"];
  if (copied && !props.backup.copyTo)
    return [
      "backups are stored only on the machines that create them; " +
        "expected: `backup.copyTo` is set to a remote location",
    ];
  return [];
};

/** Without a backup, the loss of the etcd members can mean the loss of the cluster. */
export const backups = policy<BackupConfig>({
  name: "backups",
  description: "etcd is backed up.",
  configSchema: {
    properties: {
      copied: {
        type: "boolean",
        default: false,
        description: "Also require that backups are copied to a remote location.",
      },
    },
  },
  judges: { [ours("KubeadmCluster")]: backupProblems, [ours("ExternalEtcd")]: backupProblems },
});

/** If a CA is lost, the cluster must be created again. */
export const protectedAuthorities = policy({
  name: "protected-authorities",
  description: "CAs are protected from deletion and replacement.",
  judges: {
    "tls:index/selfSignedCert:SelfSignedCert": ({ name, props, opts }) =>
      props.isCaCertificate && !opts.protect
        ? [`the CA ${name} is not protected, so \`pulumi up\` can delete it; expected: \`protect: true\` (the default)`]
        : [],
  },
});

const anyAddress = ["0.0.0.0/0", "::/0"];
const apiPort = 6443;

/** Checks only AWS security group rules. Other firewalls in front of the API are not visible to this policy. */
export const closedApi = policy({
  name: "closed-api",
  description: "The Kubernetes API is open only to listed CIDRs, not to the whole internet.",
  judges: {
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": ({ props }) => {
      const { cidrIpv4, cidrIpv6, ipProtocol, fromPort = 0, toPort = 65_535 } = props;
      const open = [cidrIpv4, cidrIpv6].find((range) => anyAddress.includes(range));
      return open && ["tcp", "-1"].includes(ipProtocol) && fromPort <= apiPort && apiPort <= toPort
        ? [`the API is open to every address (${open}); expected: \`apiCidrs\` lists only the CIDRs of your clients`]
        : [];
    },
  },
});
