import type { Mark } from "./drawn";

/** How each mark is said without its colour: by a sign and a word on a box, and by the legend. */
export const marks: Record<Mark, { sign: string; word: string; legend: string }> = {
  new: { sign: "+", word: "new", legend: "new" },
  gone: { sign: "−", word: "leaves", legend: "leaves" },
  replaced: { sign: "±", word: "replaced", legend: "another machine takes the place" },
  changed: { sign: "~", word: "changes", legend: "changes in place" },
  unknown: { sign: "?", word: "unknown", legend: "may be replaced" },
};

/** The style class of a mark. A machine that may be replaced has the colour of a replaced machine. */
export const styleOf = (mark: Mark): string => (mark === "unknown" ? "replaced" : mark);
