import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { searchPath } from "../../../components/remote/launcher";
import { stepKinds } from "../../../components/remote/step-kinds";

const paths = /(?<![\w./}-])(?:\$STATE|\/(?:etc|opt|run|usr\/local|var))\/[\w./@-]*[\w@]/g;
const objects = /\bkubeadm-ha[-./][\w./-]*\w/g;

/**
 * The paths on machines, and the names of units, ConfigMaps and annotations, that the scripts in `checkout` use.
 * Comments do not count.
 */
export function machineNames(checkout: string): string[] {
  const code = readdirSync(checkout)
    .filter((folder) => ["components", "cli"].includes(folder))
    .flatMap((folder) => readdirSync(join(checkout, folder), { recursive: true }).map((file) => `${folder}/${file}`))
    .filter((file) => /\.(sh|service)$/.test(file))
    .map((file) => readFileSync(join(checkout, file), "utf8").replaceAll(/^\s*#.*$/gm, ""))
    .concat(searchPath)
    .join("\n");
  const found = [...(code.match(paths) ?? []), ...(code.replaceAll(paths, "").match(objects) ?? [])];
  return [...new Set(found.map((name) => name.replace("$STATE", "/var/lib/kubeadm-ha")))].sort();
}

/** Returns the IDs of all kinds of steps in `stepKinds`. A step is a script that a Command resource runs. */
export function stepIds(): string[] {
  return [...new Set(Object.values(stepKinds).flatMap((kind) => ("id" in kind ? [kind.id] : [])))].sort();
}
