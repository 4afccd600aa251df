const units: Record<string, number> = { ns: 1e-9, us: 1e-6, µs: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3600 };
const part = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h)/g;

/** Matches what Go's `time.ParseDuration` accepts. */
export const durationPattern = new RegExp(`^[+-]?(0|(${part.source})+)$`);

/** Converts a Go duration to seconds. Returns NaN if the value is not a duration or is negative. */
export function seconds(value: unknown): number {
  if (typeof value !== "string" || !durationPattern.test(value) || value.startsWith("-")) return Number.NaN;
  return [...value.matchAll(part)].reduce((sum, [, count, unit]) => sum + Number(count) * units[unit], 0);
}
