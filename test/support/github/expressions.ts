import { data, Evaluator, Lexer, Parser } from "@actions/expressions";

/** The contexts that an expression can read, such as `github` and `secrets`. */
export type Contexts = Record<string, Record<string, unknown>>;

/** Evaluates a GitHub Actions expression. `failed` is the input of the status functions. */
export function evaluate(expression: string, contexts: Contexts, failed = false): unknown {
  const results = { always: true, cancelled: false, success: !failed, failure: failed };
  const functions = Object.entries(results).map(([name, result]) => {
    return { name, minArgs: 0, maxArgs: 0, call: () => new data.BooleanData(result) };
  });
  const { tokens } = new Lexer(expression.replace(/^\$\{\{(.*)\}\}$/, "$1")).lex();
  const tree = new Parser(tokens, Object.keys(contexts), functions).parse();
  const values = JSON.parse(JSON.stringify(contexts), data.reviver);
  const result = new Evaluator(tree, values, new Map(functions.map((each) => [each.name, each]))).evaluate();
  return JSON.parse(JSON.stringify(result, data.replacer));
}

/** Evaluates an `if`. Without a status function, the condition also requires that nothing has failed. */
export function shouldRun(condition: string | undefined, contexts: Contexts, failed: boolean): boolean {
  if (failed && !/\b(always|cancelled|failure|success)\(/.test(condition ?? "")) return false;
  return Boolean(evaluate(condition ?? "true", contexts, failed));
}

/** Replaces each expression in a value of a workflow. */
export function interpolate(value: unknown, contexts: Contexts): string {
  return `${value}`.replace(/\$\{\{(.*?)\}\}/g, (_, expression) => `${evaluate(expression, contexts) ?? ""}`);
}

/** Replaces the expressions in a mapping, such as `env` or `with`. */
export function interpolateAll(values: object | undefined, contexts: Contexts): Record<string, string> {
  return Object.fromEntries(Object.entries(values ?? {}).map(([name, value]) => [name, interpolate(value, contexts)]));
}
