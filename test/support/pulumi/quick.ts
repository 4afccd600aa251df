/** The environment for Pulumi in tests that interrupt no update. */
export const quick = {
  // Writing the state after every resource would take most of an update's time.
  PULUMI_EXPERIMENTAL: "true",
  PULUMI_SKIP_CHECKPOINTS: "true",
  // These short-lived processes may use more memory, to spend less time on garbage collection.
  GOGC: "400",
  NODE_OPTIONS: "--max-semi-space-size=64",
};
