import { join } from "node:path";
import type { LabFacts } from "../../../lab/machines/facts";
import { root } from "../place";
import { output } from "../process";

export const cloudSystems = ["debian-12", "debian-13"] as const;

export const cloudImage = (system: string) => `localhost/kubeadm-ha-cloud-image:${system}`;

/** Adds cloud-init to the lab's image of each system, or reuses the cached build. */
export async function buildCloudImages({ engine, images }: LabFacts, env?: NodeJS.ProcessEnv): Promise<void> {
  for (const system of cloudSystems) {
    const flags = ["--network=host", `--build-arg=BASE=${images[system]}`, `--tag=${cloudImage(system)}`];
    const files = [`--file=${join(__dirname, "Containerfile")}`, join(root, "lab/aws/instance")];
    await output([engine, "build", ...flags, ...files], { env, deadline: 600 });
  }
}
