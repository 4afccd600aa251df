import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import type { Any } from "../model";
import { output } from "../process";

/** The public names of the built package in `checkout`, one per line: exports, their members, commands and flags. */
export async function publicNames(checkout: string): Promise<string[]> {
  const manifest = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));
  const modules = Object.entries<Any>(manifest.exports)
    .filter(([, { types, default: code }]) => types && existsSync(join(checkout, code)))
    .flatMap(([path, { types }]) =>
      exportsOf(join(checkout, types)).map((name) => `import ${join("kubeadm-ha", path)} ${name}`),
    );
  const main = manifest.bin?.["kubeadm-ha"];
  return [...new Set([...modules, ...(main ? await commandsOf(join(checkout, main)) : [])])].sort();
}

/** `Name` for each export, `Name.member` for each member, and also `Name.member?` if the member is optional. */
function exportsOf(file: string): string[] {
  const options: ts.CompilerOptions = { noLib: true, types: [], module: ts.ModuleKind.CommonJS };
  const host = ts.createCompilerHost(options);
  // Resolve only relative imports. Other packages are large, and members inherited from them are not part of this
  // package's API.
  host.resolveModuleNameLiterals = (literals, from) =>
    literals.map(({ text }) =>
      text.startsWith(".") ? ts.resolveModuleName(text, from, options, host) : { resolvedModule: undefined },
    );
  const program = ts.createProgram([file], options, host);
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (!module) throw new Error(`${file} is not a module`);
  return checker.getExportsOfModule(module).flatMap((exported) => {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const isConstant = symbol.flags & ts.SymbolFlags.Variable;
    const type = isConstant ? checker.getTypeOfSymbol(symbol) : checker.getDeclaredTypeOfSymbol(symbol);
    const members = checker
      .getPropertiesOfType(type)
      .filter(isPublic)
      .flatMap(({ name, flags }) => (flags & ts.SymbolFlags.Optional ? [name, `${name}?`] : [name]));
    return [exported.name, ...members.map((member) => `${exported.name}.${member}`)];
  });
}

function isPublic({ valueDeclaration }: ts.Symbol): boolean {
  const flags = valueDeclaration ? ts.getCombinedModifierFlags(valueDeclaration) : 0;
  return (flags & ts.ModifierFlags.NonPublicAccessibilityModifier) === 0;
}

/** Each command with the flags in its help, and in the help of its subcommands. */
async function commandsOf(main: string, words: string[] = []): Promise<string[]> {
  const help = await output([process.execPath, main, ...words, "--help"]);
  const section = (title: string): string => new RegExp(`^${title}:\\n(.*?)\\n\\n`, "ms").exec(help)?.[1] ?? "";
  const flags = section("Options").match(/(?<=^ {2}(-\w, )?)--[\w-]+/gm) ?? [];
  const found =
    words.length === 0 ? [] : [`command ${words[0]}`, ...flags.map((flag) => `command ${words[0]} ${flag}`)];
  for (const name of section("Commands").match(/(?<=^ {2})\w+/gm) ?? [])
    found.push(...(await commandsOf(main, [...words, name])));
  return found;
}
