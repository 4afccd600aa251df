// Finds every name that a shell file runs as a command.
//
// A function that runs one of its arguments, or a name built from one, is a runner: `poll`, `attempt` and `rollout_run`
// are examples. Runners are not listed anywhere. They are recognized by their code, and are followed from each call.

import { findWrapped, isWrapper } from "./commands";
import type { Project } from "./project";
import { type Call, type Problem, problemAt, type Scope, type Site } from "./script";
import { type Argument, createPlaceholder, dropWords, Evaluator, type Frame, parameter, unknown } from "./values";

/** A name that is run as a command. */
export interface Reference {
  name: string;
  /** Where the pieces of the name are written. */
  sites: Site[];
  /** The function that the name refers to, if one of those files defines or loads it. */
  target?: Scope;
  /** The command that runs the name as a new process, such as `timeout`. */
  wrapper?: string;
}

/** The call that is being checked, and the runners that were entered from it. */
interface Trace {
  origin: Call;
  /** The call in the innermost runner, or else `origin`. */
  current: Call;
  runners: Scope[];
  wrapper?: string;
}

export class CallFinder {
  readonly references: Reference[] = [];
  readonly problems: Problem[] = [];
  /** For each function that has been visited: its calls whose command depends on its arguments. */
  private readonly forwarding = new Map<Scope, Set<Call>>();
  private readonly evaluator: Evaluator;

  constructor(private readonly project: Project) {
    this.evaluator = new Evaluator(project);
    for (const script of project.scripts) for (const scope of script.scopes) this.visit(scope);
  }

  private visit(scope: Scope): Set<Call> {
    const visited = this.forwarding.get(scope);
    if (visited) return visited;
    const forwarding = new Set<Call>();
    this.forwarding.set(scope, forwarding);
    for (const args of listArguments(scope))
      for (const origin of scope.calls) {
        const frame = { scope, args };
        const trace = { origin, current: origin, runners: [] };
        this.followCall(frame, trace);
        for (const name of this.evaluator.expand(origin.declared ?? [], frame).flat())
          this.follow([name, createPlaceholder(unknown)], { ...trace, origin: { ...origin, declared: undefined } });
      }
    return forwarding;
  }

  private followCall(frame: Frame, trace: Trace): void {
    for (const line of this.evaluator.expand(trace.current.words, frame)) this.follow(line, trace);
  }

  private follow(line: Argument[], trace: Trace): void {
    const { origin } = trace;
    for (const { text: name, sites } of line[0]?.evaluate() ?? []) {
      // A path is a file on the machine. An empty value is a hook that is not set.
      if (name === "" || name.includes("/")) continue;
      if (name.includes(unknown) || name.includes(parameter)) {
        if (origin.declared) continue;
        if (name.includes(unknown)) this.problems.push(problemAt(origin, describeComputed(name, trace)));
        else this.forwarding.get(origin.scope)?.add(origin);
        continue;
      }
      const visible = sites.flatMap(({ scope }) => this.project.listVisible(scope.script));
      const target = this.project.findFunctions(name).find(({ script }) => visible.includes(script));
      this.references.push({ name, sites, target, wrapper: trace.wrapper });
      if (trace.wrapper === undefined && target) this.followRunner(target, dropWords(line, 1), trace);
      else if (isWrapper(name)) this.followWrapper(name, line, trace);
    }
  }

  private followRunner(scope: Scope, args: Argument[], { origin, runners }: Trace): void {
    // A runner may appear twice, as in `attempt f` where f runs `attempt "$@"`. More than that is recursion.
    if (runners.filter((runner) => runner === scope).length > 1) return;
    for (const current of this.visit(scope))
      this.followCall({ scope, args }, { origin, current, runners: [...runners, scope] });
  }

  private followWrapper(wrapper: string, line: Argument[], trace: Trace): void {
    const index = findWrapped([wrapper, ...line.slice(1).map((arg) => arg.evaluate()[0]?.text ?? "")]);
    // The command may also be among the words of a trailing "$@".
    const skipped = index ?? (line.at(-1)?.rest === parameter ? line.length : undefined);
    if (skipped !== undefined) this.follow(dropWords(line, skipped), { ...trace, wrapper });
  }
}

/** Returns the argument lists to check a scope with. The arguments of a script are those of its usage lines. */
function listArguments(scope: Scope): Argument[][] {
  if (scope.name !== undefined) return [[createPlaceholder(parameter)]];
  const sites = [{ scope, line: 1 }];
  const usages = scope.script.usages.length > 0 ? scope.script.usages : [[]];
  return usages.map((usage) => [
    ...usage.map((text) => ({ evaluate: () => [{ text, sites }] })),
    createPlaceholder(unknown),
  ]);
}

function describeComputed(name: string, { origin, current }: Trace): string {
  const place = current === origin ? "" : ` at ${current.scope.script.path}:${current.line}`;
  const shown = name.replaceAll(unknown, "…").replaceAll(parameter, "…");
  return (
    `cannot work out the computed command '${shown}'${place}; write the name in full, list the script's actions as ` +
    "usage lines in its header, or put '# lint: calls NAME…' above the command"
  );
}
