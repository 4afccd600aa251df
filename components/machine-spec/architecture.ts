/** CPU architectures, as EC2 names them. */
export type Architecture = "x86_64" | "arm64";

/** Graviton (arm64) types have a `g` directly after the generation number, as in `m7g`. The exception is `a1`. */
export function architectureOf(instanceType: string): Architecture {
  return /^(a1\.|[a-z]+\d+g)/.test(instanceType) ? "arm64" : "x86_64";
}
