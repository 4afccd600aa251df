import { z } from "zod";
import { awsSource } from "./aws/source";
import { labSource } from "./lab/source";
import type { MachineSource } from "./source";
import { staticSource } from "./static/source";

/** The machine sources, keyed by the value of `machines.source`. To add one, create a folder here and list it. */
const sources = { lab: labSource, static: staticSource, aws: awsSource };

const [first, ...others] = Object.values(sources).map(({ schema }) => schema);

/** The schema of the `machines` key, for all sources. */
export const machinesSchema = z.discriminatedUnion("source", [first, ...others]);

/** The source that `machines.source` selects. */
export function selectSource<Machines extends { source: keyof typeof sources }>(
  machines: Machines,
): MachineSource<z.ZodType<Machines>> {
  return sources[machines.source] as unknown as MachineSource<z.ZodType<Machines>>;
}
