import { minorOf, versionStep } from "../components/util/versions";
import { ours, policy, type ResourceCheck } from "./policy";

/**
 * The day on which Kubernetes stops to mend each minor version, fourteen months after its release:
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
    return [`Kubernetes ${version} is older than ${minimum}; expected: that, or later`];
  const end = endsOfLife[minorOf(version)];
  if (end === undefined || Date.parse(end) - Date.now() > days * day) return [];
  return [`Kubernetes ${version} gets no more fixes from ${end} on; expected: a later minor version by now`];
};

/** What is no longer mended has holes that everybody knows. */
export const supportedVersion = policy<VersionConfig>({
  name: "supported-version",
  description: "The version of Kubernetes is one that still gets fixes.",
  configSchema: {
    properties: {
      minimum: { type: "string", default: "0.0.0", description: "The oldest version that is allowed, e.g. 1.36.3." },
      days: { type: "integer", minimum: 0, default: 0, description: "How many days of fixes have to be left." },
    },
  },
  judges: { [ours("KubeadmCluster")]: versionProblems, [ours("KubeadmHosts")]: versionProblems },
});
