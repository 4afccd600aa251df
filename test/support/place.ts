import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import releases from "../../components/kubeadm/versions/releases.json";
import { output } from "./process";

/** The repository root. */
export const root = join(__dirname, "../..");

/** The packages that test projects use. The suite `lowest-pulumi` has its own. */
export const modules = process.env.KUBEADM_HA_LAB_MODULES ?? join(root, "node_modules");

/** The Kubernetes version in the lab's stack configuration. */
export const kubernetes: string = parse(readFileSync(join(root, "stacks/Pulumi.lab.yaml"), "utf8")).config[
  "kubeadm-ha:cluster"
].kubernetesVersion;

/** The minor version of {@link kubernetes}, such as `1.37`. */
export const minor = kubernetes.replace(/\.\d+$/, "");

/** The default flannel image, which the lab's bundle holds. */
export const flannelImage = `ghcr.io/flannel-io/flannel:v${releases[minor].flannel}`;

/** The environment that `lab/env` sets up for Pulumi. */
export async function labEnvironment(stack: string): Promise<NodeJS.ProcessEnv> {
  const script = 'environment=$(lab/env) && eval "$environment" && env -0';
  const environment = await output(["bash", "-c", script], { cwd: root, env: { ...process.env, STACK: stack } });
  return Object.fromEntries(environment.split("\0").map((line) => line.split(/=(.*)/s).slice(0, 2)));
}

/** A short hash of four hex digits. */
export function fingerprint(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 4);
}
