import { z } from "zod";
import { LabImage } from "../../../../lab/machines/facts";
import { lists, nodeFields } from "../lists";

/** The schema of the `machines` key for `source: lab`. */
export const labSchema = z.strictObject({
  source: z.literal("lab"),
  subnet: z.string(),
  ...lists(
    z.strictObject({
      name: z.string(),
      address: z.string(),
      secondAddress: z.string().optional(),
      image: z.enum(LabImage).optional(),
      ...nodeFields,
    }),
  ),
});

export type LabConfig = z.infer<typeof labSchema>;
