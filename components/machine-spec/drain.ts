/** Returns the input file with which shell/kube/drain.sh learns its time limit. Without the file, it uses the default. */
export function drainFiles(seconds?: number): Record<string, string> {
  return seconds === undefined ? {} : { "drain-timeout": `${seconds}` };
}
