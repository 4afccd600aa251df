import * as pulumi from "@pulumi/pulumi";

/** Milliseconds by which a machine's clock may be behind the clock of the machine that runs Pulumi. */
const clockSkew = 60_000;

/** A resource whose script may have called `report` or `warn` of shell/load.sh. */
type Reporting = pulumi.Resource & { stdout: pulumi.Output<string> };

/**
 * The lines that a step reports during this update. A step's output stays in the state, so the timestamp in each line
 * distinguishes new output from the output of an earlier update.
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
 * Repeats a step's warnings as Pulumi warnings. The provider shows a script's output only as a status line, which the
 * next line replaces, whereas Pulumi lists its own warnings at the end of the update.
 */
export function forwardWarnings<T extends Reporting>(step: T): T {
  if (pulumi.runtime.isDryRun()) return step;
  newReports(step).apply(async (lines) => {
    for (const line of lines.filter((each) => each.startsWith("warning: ")))
      await pulumi.log.warn(line.replace("warning: ", ""), step);
  });
  return step;
}
