import { minorOf, versionStep } from "../components/util/versions";
import { ours, policy, type ResourceCheck } from "./policy";

/**
 * The end-of-life date of each Kubernetes minor version, 14 months after its release:
 * https://kubernetes.io/releases/patch-releases/
 */
export const endsOfLife: { [minor: string]: string } = {
  "1.35": "2027-02-28",
  "1.36": "2027-06-28",
  "1.37": "2027-10-28",
};

interface VersionConfig {
  minimum?: string;
  days?: number;
}

const day = 24 * 60 * 60 * 1000;

const versionProblems: ResourceCheck<VersionConfig> = ({ props }, { minimum = "0.0.0", days = 0 }) => {
  const version: string = props.kubernetesVersion;
  if (versionStep(minimum, version) === "back")
    return [`Kubernetes ${version} is older than ${minimum}; expected: ${minimum} or later`];
  const end = endsOfLife[minorOf(version)];
  if (end === undefined || Date.parse(end) - Date.now() > days * day) return [];
  return [`the end-of-life date of Kubernetes ${version} is ${end}; expected: a newer minor version`];
};

/** After its end of life, a version receives no fixes for known vulnerabilities. */
export const supportedVersion = policy<VersionConfig>({
  name: "supported-version",
  description: "The Kubernetes version has not reached its end of life.",
  configSchema: {
    properties: {
      minimum: { type: "string", default: "0.0.0", description: "The oldest allowed version, such as 1.36.3." },
      days: {
        type: "integer",
        minimum: 0,
        default: 0,
        description: "The minimum number of days that must remain until the version's end of life.",
      },
    },
  },
  judges: { [ours("KubeadmCluster")]: versionProblems, [ours("KubeadmHosts")]: versionProblems },
});
