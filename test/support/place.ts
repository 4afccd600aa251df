import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import releases from "../../components/kubeadm/versions/releases.json";
import { output } from "./process";

/** This clone. */
export const root = join(__dirname, "../..");

/** The version of Kubernetes that the lab's clusters have, as its stack names it. */
export const kubernetes: string = parse(readFileSync(join(root, "stacks/Pulumi.lab.yaml"), "utf8")).config[
  "kubeadm-ha:cluster"
].kubernetesVersion;

/** Its minor version, e.g. `1.37`. */
export const minor = kubernetes.replace(/\.\d+$/, "");

/** The default flannel image, which the lab's bundle holds. */
export const flannelImage = `ghcr.io/flannel-io/flannel:v${releases[minor].flannel}`;

/** The environment of `lab/env` in which Pulumi runs here. */
export async function labEnvironment(stack: string): Promise<NodeJS.ProcessEnv> {
  const script = 'environment=$(lab/env) && eval "$environment" && env -0';
  const environment = await output(["bash", "-c", script], { cwd: root, env: { ...process.env, STACK: stack } });
  return Object.fromEntries(environment.split("\0").map((line) => line.split(/=(.*)/s).slice(0, 2)));
}

/** Four hex digits that tell two texts apart. */
export function fingerprint(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 4);
}
