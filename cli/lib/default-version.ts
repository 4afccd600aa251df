/** The Kubernetes version of a new stack, unless a flag or the settings file chooses a version. */
export const defaultVersion = "1.37.2";
