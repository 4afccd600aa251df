import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { visible, withoutSecrets } from "../../components/util/problems";
import { pathText, type SchemaError } from "../../components/util/schema-errors";
import { type Keys, leavesOf } from "../../components/util/tree";

/** A secret string in the stack configuration. */
export interface SecretText {
  /** The path of the secret in the stack configuration, as a list of keys. */
  keys: PropertyKey[];
  text: string;
}

type Tree = Record<string, unknown>;

/**
 * Returns a function that looks up a key as it is written in the stack configuration file, where secrets are still
 * `secure:` entries. Pulumi passes only decrypted values to the program. It reports which top-level keys contain a
 * secret, but not which nested values are secret.
 */
export function writtenIn(directory: string, stack: string, project: string): (key: string) => unknown {
  const written = readStack(directory, stack).config ?? {};
  return (key) => written[`${project}:${key}`];
}

/** Whether a key is set by a Pulumi ESC environment, and not by the stack's own file. */
export function isInherited(key: string, directory: string, stack: string, project: string): boolean {
  const { environment, config } = readStack(directory, stack);
  return environment !== undefined && ![key, `${project}:${key}`].some((name) => name in (config ?? {}));
}

function readStack(directory: string, stack: string): { config?: Tree; environment?: unknown } {
  try {
    return parse(readFileSync(join(directory, `Pulumi.${stack}.yaml`), "utf8")) ?? {};
  } catch {
    // The configuration may come from a different file (--config-file), or from no file.
    return {};
  }
}

/**
 * Finds the secret strings below a top-level key. `value` is the decrypted value from Pulumi, and `written` is the same
 * key in the stack configuration file. If the two do not match, the secrets cannot be located. All strings then count
 * as secret, except for names and well-known values. Values that are always handled as secrets (SSH keys, CA keys,
 * registry passwords) are never returned.
 */
export function secretTexts(key: string, value: unknown, written: unknown): SecretText[] {
  const all = textsIn(value, [key]).filter(({ keys }) => keys.length > 1 && !isAlwaysSecret(keys));
  const secure = isSecure(written) ? undefined : secureIn(written, value, [key]);
  const known = secure !== undefined && secure.length > 0;
  return all.filter(({ keys }) =>
    known ? secure.some((place) => place.every((part, i) => part === keys[i])) : !isHarmless(keys),
  );
}

/** Reports secrets that are used in resource names, which Pulumi stores in plain text. */
export function namedProblems(secrets: SecretText[]): SchemaError[] {
  return secrets
    .filter(({ keys }) => isName(keys))
    .map(({ keys }) => ({
      // Leave `keys` empty. Otherwise `checkConfig` would remove the name, and skip its other checks.
      keys: [],
      path: pathText(keys),
      message:
        "cannot be a secret, because it is used in resource names, which are not encrypted; set it without --secret",
    }));
}

/** Masks the secrets in a message. A short secret is masked only where it is a complete quoted string. */
export function withoutTexts(message: string, secrets: SecretText[]): string {
  // `problemText` has already removed the user and password from URLs, so also match that form.
  const forms = secrets
    .flatMap((secret) => [...listEncodings(secret), withoutSecrets(secret.text.trim())])
    .filter(Boolean);
  return forms
    .sort((a, b) => b.length - a.length)
    .reduce(
      (text, form) =>
        form.length < minLength ? text.replaceAll(`"${form}"`, '"[secret]"') : text.replaceAll(form, "[secret]"),
      message,
    );
}

/** Returns a test for whether a string contains a secret. A short secret must match the entire string. */
export function hasSecret(secrets: SecretText[]): (text: string) => boolean {
  const forms = secrets.flatMap(listEncodings).filter(Boolean);
  return (text) => forms.some((form) => text.trim() === form || (form.length >= minLength && text.includes(form)));
}

/** Secrets shorter than this would match parts of many ordinary words. */
const minLength = 6;

/** The forms in which a secret can appear in messages, JSON and shell commands. */
function listEncodings({ text }: SecretText): string[] {
  const plain = text.trim();
  return [...new Set([plain, visible(plain), JSON.stringify(plain).slice(1, -1), plain.replaceAll("'", "'\\''")])];
}

function textsIn(tree: unknown, keys: Keys): SecretText[] {
  return leavesOf(tree, keys).flatMap(({ keys, value }) => (typeof value === "string" ? [{ keys, text: value }] : []));
}

/** The paths of the `secure:` entries in `written`, or undefined if its other values do not match `value`. */
function secureIn(written: unknown, value: unknown, keys: PropertyKey[]): PropertyKey[][] | undefined {
  if (isSecure(written)) return [keys];
  if (!isTree(written) || !isTree(value)) return `${written}` === `${value}` ? [] : undefined;
  const names = Object.keys(written);
  if (Array.isArray(written) !== Array.isArray(value) || names.length !== Object.keys(value).length) return undefined;
  const below = names.map((name) =>
    Object.hasOwn(value, name)
      ? secureIn(written[name], value[name], [...keys, Array.isArray(value) ? Number(name) : name])
      : undefined,
  );
  return below.every((each) => each !== undefined) ? below.flat() : undefined;
}

function isSecure(written: unknown): boolean {
  return isTree(written) && Object.keys(written).join() === "secure" && typeof written.secure === "string";
}

function isAlwaysSecret(keys: PropertyKey[]): boolean {
  return /^importedKeys\.|^authorities\.\w+\.privateKey$|^cluster\.install\.registries\[\d+\]\.password$/.test(
    pathText(keys),
  );
}

/** Whether a configuration path holds the name of the cluster, a machine, a pool, an add-on, a key or a key set. */
function isName(keys: PropertyKey[]): boolean {
  return /^machines\..*\bname$|^cluster\.(addons\[\d+\]\.)?name$|^cluster\.(security\.encryption\.keys|certificates\.keySets)\[/.test(
    pathText(keys),
  );
}

/** Keys whose values are not sensitive. Most are enumerations. */
const harmlessKeys = [
  "autoCompactionMode",
  "cloudProvider",
  "cni",
  "containerd",
  "effect",
  "file",
  "kind",
  "kubernetesVersion",
  "mode",
  "pathType",
  "source",
  "target",
  "tlsMinVersion",
  "type",
];

function isHarmless(keys: PropertyKey[]): boolean {
  const last = keys[keys.length - 1];
  if (isName(keys)) return true;
  // Under `install`, `source` is a path or URL, and a URL may contain a password.
  if (last === "source") return keys[0] === "machines";
  return harmlessKeys.includes(`${String(last)}`) || keys[2] === "podSecurity";
}

function isTree(value: unknown): value is Tree {
  return typeof value === "object" && value !== null;
}
