import { testedVersions } from "../../components/kubeadm/versions/supported";

/** The Kubernetes version of a new stack, unless a flag or the settings file chooses a version. */
export const defaultVersion = testedVersions[testedVersions.length - 1];
