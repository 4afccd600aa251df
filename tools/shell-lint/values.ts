// Works out the texts that a word can expand to. The order of statements is ignored: a variable can have the value of
// any of its assignments.

import type { Project } from "./project";
import type { Assignment, Scope, Site, Word } from "./script";
import type { Part, Variable } from "./words";

/** In a value, stands for text that is known only at run time. */
export const unknown = "\0";
/** In a value, stands for an argument of the function that is being checked. Its callers supply the text. */
export const parameter = "\x01";

export interface Value {
  text: string;
  /** Where the pieces of the text are written. The first site is the one that chose the value. */
  sites: Site[];
}

/** An element of a command line. It is evaluated on demand, because most arguments are never run. */
export interface Argument {
  evaluate: () => Value[];
  /** Present if the element can be any number of words: the placeholder for the words after the first. */
  rest?: string;
}

/** A function, and the arguments with which it runs. */
export interface Frame {
  scope: Scope;
  args: Argument[];
}

/** Returns an element that stands for any number of words. */
export function createPlaceholder(text: string): Argument {
  return { evaluate: () => [{ text, sites: [] }], rest: text };
}

/** Removes the first `count` words of a command line. */
export function dropWords(args: Argument[], count: number): Argument[] {
  if (Number.isNaN(count)) return [createPlaceholder(unknown)];
  const rest = args.slice(0, count).find((arg) => arg.rest !== undefined)?.rest;
  return rest === undefined ? args.slice(count) : [createPlaceholder(rest)];
}

export class Evaluator {
  /** The assignments that are being evaluated, so that `a=$b; b=$a` terminates. */
  private readonly active = new Set<Assignment>();

  constructor(private readonly project: Project) {}

  /** Returns the possible command lines. There are several if an array has several assignments. */
  expand(words: Word[], frame: Frame): Argument[][] {
    return words.reduce<Argument[][]>(
      (lines, word) => this.expandWord(word, frame).flatMap((args) => lines.map((line) => [...line, ...args])),
      [[]],
    );
  }

  private expandWord(word: Word, frame: Frame): Argument[][] {
    const [first] = word.parts;
    if (word.parts.length === 1 && first.kind === "variable" && first.skip !== undefined) {
      const lists =
        first.name === "@"
          ? [dropWords(frame.args, word.shifted + first.skip)]
          : (this.expandVariable(first.name, frame) ?? [[createPlaceholder(unknown)]]);
      return lists.map((args) => args.map((arg) => ({ ...arg, evaluate: () => substitute(arg.evaluate(), first) })));
    }
    const evaluate = (): Value[] => this.evaluateParts(word.parts, word, frame);
    if (word.parts.every((part) => part.kind === "text" || part.quoted)) return [[{ evaluate }]];
    const firstWords = (): Value[] => evaluate().map((value) => ({ ...value, text: value.text.split(" ")[0] }));
    return [[{ evaluate: firstWords, rest: unknown }]];
  }

  private evaluateParts(parts: Part[], word: Word, frame: Frame): Value[] {
    let values: Value[] = [{ text: "", sites: [] }];
    for (const part of parts) {
      const pieces = this.evaluatePart(part, word, frame);
      // A name has no spaces, so the text after a space does not matter.
      values = values.flatMap((value) =>
        value.text.includes(" ") ? [value] : pieces.map((piece) => concatenate(value, piece, part)),
      );
    }
    return values;
  }

  private evaluatePart(part: Part, word: Word, frame: Frame): Value[] {
    if (part.kind === "text") return [{ text: part.text, sites: [word] }];
    if (part.kind === "unknown" || part.skip !== undefined) return [{ text: unknown, sites: [] }];
    if (part.alternative) return [{ text: "", sites: [] }, ...this.evaluateParts(part.alternative, word, frame)];
    const args = /^[1-9]$/.test(part.name)
      ? dropWords(frame.args, word.shifted + Number(part.name) - 1).slice(0, 1)
      : (this.expandVariable(part.name, frame)?.flat() ?? [createPlaceholder(unknown)]);
    const values = args.flatMap((arg) => arg.evaluate());
    return [...substitute(values, part), ...(part.fallback ? this.evaluateParts(part.fallback, word, frame) : [])];
  }

  /** Returns the words of each assignment to a variable, or undefined if it is never assigned. */
  private expandVariable(name: string, frame: Frame): Argument[][] | undefined {
    const assignments = this.findAssignments(name, frame.scope);
    if (assignments.length === 0) return undefined;
    return assignments.flatMap((assignment) => {
      const { scope } = assignment;
      const own = scope === frame.scope ? frame : { scope, args: [createPlaceholder(unknown)] };
      const lines = this.once(assignment, () => this.expand(assignment.words, own));
      return lines.map((args) => args.map((arg) => ({ ...arg, evaluate: () => this.once(assignment, arg.evaluate) })));
    });
  }

  private findAssignments(name: string, scope: Scope): Assignment[] {
    const all = this.project.findAssignments(name);
    const inScope = all.filter((each) => each.scope === scope);
    if (inScope.some(({ lifetime }) => lifetime === "local")) return inScope;
    const inScript = all.filter((each) => each.scope.script === scope.script);
    // Any file may set a variable of a library, as the callers of `poll` set CAUSE.
    return scope.script.isLibrary || inScript.length === 0 ? all : inScript;
  }

  private once<T>(assignment: Assignment, evaluate: () => T[]): T[] {
    if (this.active.has(assignment)) return [];
    this.active.add(assignment);
    const result = evaluate();
    this.active.delete(assignment);
    return result;
  }
}

function concatenate(value: Value, piece: Value, part: Part): Value {
  const sites = part.kind === "text" ? [...value.sites, ...piece.sites] : [...piece.sites, ...value.sites];
  return { text: value.text + piece.text, sites };
}

function substitute(values: Value[], { replace }: Variable): Value[] {
  return replace ? values.map((value) => ({ ...value, text: replace(value.text) })) : values;
}
