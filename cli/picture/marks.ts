import type { Mark } from "./drawn";

/** The symbol, label and legend text for each kind of change, so that the picture is readable without colour. */
export const marks: Record<Mark, { sign: string; word: string; legend: string }> = {
  new: { sign: "+", word: "new", legend: "new" },
  gone: { sign: "−", word: "removed", legend: "removed" },
  replaced: { sign: "±", word: "replaced", legend: "replaced by a new machine" },
  changed: { sign: "~", word: "updated", legend: "updated in place" },
  unknown: { sign: "?", word: "unknown", legend: "may be replaced" },
};

/** The CSS class for a kind of change. `unknown` (the machine may be replaced) has the same colour as `replaced`. */
export const styleOf = (mark: Mark): string => (mark === "unknown" ? "replaced" : mark);
