import { createRequire } from "node:module";

export async function printVersion(): Promise<number> {
  process.stdout.write(`${createRequire(__filename)("kubeadm-ha/package.json").version}\n`);
  return 0;
}
