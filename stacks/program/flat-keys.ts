import { isSecret, type SchemaError } from "../../components/util/schema-errors";
import { quote } from "../../components/util/shell-words";

/**
 * Improves the errors after `pulumi config set a.b` was run without `--path`, which creates one key named `a.b`.
 * Explains how to fix that key, and drops the "missing" error for the intended key. `top` lists the valid top-level
 * keys.
 */
export function withFlatKeys(errors: SchemaError[], raw: unknown, top: string[]): SchemaError[] {
  const values = Object.entries(raw ?? {}).filter(([key]) => /[.[]/.test(key) && top.includes(topKey(key)));
  const flat = new Map<string, unknown>(values);
  const isIntended = (path: string) =>
    [...flat.keys()].some((key) => key.startsWith(path) && /^([.[]|$)/.test(key.slice(path.length)));
  return errors.flatMap((error) => {
    const { path, keys, message } = error;
    if (keys.length === 1 && flat.has(path)) return [{ ...error, message: flatKeyMessage(path, flat.get(path)) }];
    return message.startsWith("missing") && isIntended(path) ? [] : [error];
  });
}

function flatKeyMessage(key: string, value: unknown): string {
  const secret = isSecret(key) ? "--secret " : "";
  const simple = typeof value === "string" && !secret && !value.includes("\n");
  const placeholder = typeof value === "string" ? " < FILE" : ".<key> <value>";
  return (
    `was stored as a single key because it was set without --path; expected: a key nested under "${topKey(key)}"; ` +
    `run: pulumi config rm ${quote(key)} && ` +
    `pulumi config set ${secret}--path ${quote(key)}${simple ? ` ${quote(value)}` : placeholder}`
  );
}

/** The first key of a path. */
function topKey(path: string): string {
  return path.replace(/[.[].*$/s, "");
}
