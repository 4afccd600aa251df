// Kubernetes replaces a default list or map as a whole. These functions keep the defaults that a user did not mention.

type Flags = Record<string, string>;

const items = (list = ""): string[] => list.split(",").filter((item) => item !== "");

/** Appends the missing `wanted` items to a comma-separated flag, if the flag is set. */
function extended(flags: Flags, flag: string, wanted: string[]): Flags {
  const missing = wanted.filter((item) => !items(flags[flag]).includes(item));
  if (flags[flag] === undefined || missing.length === 0) return flags;
  return { ...flags, [flag]: [...items(flags[flag]), ...missing].join(",") };
}

export function withApiServerDefaults(flags: Flags = {}): Flags {
  // The API server does not start if kubeadm enables a plugin that the user disables.
  const admitted = items(flags["disable-admission-plugins"]).includes("NodeRestriction")
    ? { "enable-admission-plugins": "", ...flags }
    : extended(flags, "enable-admission-plugins", ["NodeRestriction"]);
  // Aggregated APIs reject the API server unless its name is listed. An empty list allows every name.
  const names = "requestheader-allowed-names";
  return flags[names] ? extended(admitted, names, ["front-proxy-client"]) : admitted;
}

/** `*` does not include the controllers that sign and delete bootstrap tokens. Each has two names. */
const tokenControllers = {
  bootstrapsigner: "bootstrap-signer-controller",
  tokencleaner: "token-cleaner-controller",
};

/** The token controllers that a value of `--controllers` neither enables nor disables. */
export function unmentionedControllers(list: string | undefined): string[] {
  const mentioned = items(list).map((name) => name.replace(/^-/, ""));
  const missing = Object.entries(tokenControllers).filter((names) => !names.some((name) => mentioned.includes(name)));
  return missing.map(([name]) => name);
}

export function withControllerDefaults(flags: Flags = {}): Flags {
  return extended(flags, "controllers", unmentionedControllers(flags.controllers));
}

/** Whether `evictionHard` omits one of the default thresholds that the KubeletConfiguration reference lists. */
export function omitsEvictionDefaults(evictionHard: object | null | undefined): boolean {
  const signals = Object.keys(evictionHard ?? {});
  const defaults = ["memory.available", "nodefs.available", "nodefs.inodesFree", "imagefs.available"];
  return signals.length > 0 && defaults.some((signal) => !signals.includes(signal));
}
