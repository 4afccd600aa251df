import type { Mark } from "./drawn";

/** The sign, badge word and legend text of each mark, so that the picture does not depend on colour. */
export const marks: Record<Mark, { sign: string; word: string; legend: string }> = {
  new: { sign: "+", word: "new", legend: "new" },
  gone: { sign: "−", word: "removed", legend: "removed" },
  replaced: { sign: "±", word: "replaced", legend: "replaced by a new machine" },
  changed: { sign: "~", word: "updated", legend: "updated in place" },
  unknown: { sign: "?", word: "unknown", legend: "may be replaced" },
};

/** The style class of a mark. A machine that may be replaced has the colour of a replaced machine. */
export const styleOf = (mark: Mark): string => (mark === "unknown" ? "replaced" : mark);
