import * as pulumi from "@pulumi/pulumi";

/** Milliseconds by which a machine's clock may be behind the clock of the machine that runs Pulumi. */
const clockSkew = 60_000;

/** A Command resource whose script may print timestamped messages and warnings to stdout. */
type Reporting = pulumi.Resource & { stdout: pulumi.Output<string> };

/**
 * Returns the timestamped lines that a Command printed during this update. A Command's stdout stays in the state, so
 * the timestamp is needed to tell new lines from the lines of an earlier update.
 */
export function newReports(step: Reporting): pulumi.Output<string[]> {
  const since = Date.now() - clockSkew;
  return step.stdout.apply((stdout) =>
    [...(stdout ?? "").matchAll(/^\[(\d{4}-\S+Z)\] (.*)$/gm)]
      .filter(([, time]) => Date.parse(time) >= since)
      .map(([, , line]) => line),
  );
}

/**
 * Repeats a script's warnings as Pulumi warnings, which Pulumi lists at the end of the update. The command provider
 * shows a script's output only as a status line, and each line replaces the previous line.
 */
export function forwardWarnings<T extends Reporting>(step: T): T {
  if (pulumi.runtime.isDryRun()) return step;
  newReports(step).apply(async (lines) => {
    for (const line of lines.filter((each) => each.startsWith("warning: ")))
      await pulumi.log.warn(line.replace("warning: ", ""), step);
  });
  return step;
}
