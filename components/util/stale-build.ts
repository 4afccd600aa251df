import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";

/** In a clone, refuses to run a `dist/` that is older than the sources. An installed package has no sources. */
export function refuseStaleBuild(): void {
  const dist = join(__dirname, "../..");
  const sources = join(dist, "../tools/build/sources.js");
  if (basename(dist) !== "dist" || !existsSync(sources) || createRequire(__filename)(sources).isUpToDate()) return;
  throw new Error(`kubeadm-ha's sources have changed since it was built: run 'npm run build' in ${join(dist, "..")}`);
}
