import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";

/** In a Git clone, throws if the sources have changed since `dist/` was built. Does nothing in an installed package. */
export function refuseStaleBuild(): void {
  const dist = join(__dirname, "../..");
  const sources = join(dist, "../tools/build/sources.js");
  if (basename(dist) !== "dist" || !existsSync(sources) || createRequire(__filename)(sources).isUpToDate()) return;
  throw new Error(`kubeadm-ha's sources have changed since it was built: run 'npm run build' in ${join(dist, "..")}`);
}
