/** One thing that is wrong with what the user asked for. */
export interface Problem {
  /** Where, as a path in the arguments or the configuration. */
  path: string;
  /** What is there, what is allowed, what to do. Lowercase, no period. */
  message: string;
}

/** Stands for a secret in a message. */
export const hidden = "[secret]";

/** Leaves a problem where something is not so. */
export type Check = (ok: boolean, path: string, message: string) => void;

/** Collects what is wrong; BEFORE stands before every path. */
export function checks(before = ""): { problems: Problem[]; check: Check } {
  const problems: Problem[] = [];
  const check: Check = (ok, path, message) => {
    if (!ok) problems.push({ path: before + path, message });
  };
  return { problems, check };
}

/** One message with every problem, in the order of their paths; PART is what of a program has them. */
export function problemText(problems: Problem[], part?: string): string {
  const sorted = [...problems].sort((a, b) => a.path.localeCompare(b.path, "en", { numeric: true }));
  const count = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
  return [
    part === undefined
      ? `the configuration has ${count}; nothing was touched:`
      : `${part} has ${count}; nothing of it was made:`,
    ...sorted.map((p) => `  ${visible(withoutSecrets(`${p.path}: ${p.message}`))}`),
  ].join("\n");
}

/**
 * A text on one line, with what nobody sees in it, and what looks like a hyphen and is none, as its number: pasted from
 * a web page or a chat, that is what is wrong with a value.
 */
export function visible(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|(?! )\p{Zs}|(?!-)\p{Pd}/gu, (character) => {
    const [short] =
      JSON.stringify(character)
        .slice(1, -1)
        .match(/^\\[a-z]$/) ?? [];
    return short ?? `\\u${character.codePointAt(0)?.toString(16).padStart(4, "0")}`;
  });
}

/**
 * A text as a terminal and the log of a pipeline may have it. Messages repeat what somebody wrote, and a key or a
 * password is easily written where another value belongs.
 */
export function withoutSecrets(text: string): string {
  return (
    text
      // What a message itself expects is no key.
      .replace(/-----BEGIN [A-Z0-9 ]*PRIVATE KEY(?!----- and so on)[^"]*/g, "<a private key>")
      .replace(/PuTTY-User-Key-File-\d[^"]*/g, "<a private key>")
      // How every key in OpenSSH's form begins, should its first line be missing.
      .replace(/b3BlbnNzaC1rZXktdjE[^"]*/g, "<a private key>")
      .replace(/(\w:\/\/)[^"\n]*@/g, "$1…@")
  );
}
