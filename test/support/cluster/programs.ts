import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { imagesIn } from "../../e2e/packages/images";
import { labEnvironment } from "../place";
import { output, run } from "../process";

const inImages = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"];

/** Returns the path of the lab's offline bundle, which holds the Kubernetes binaries and images. */
export async function labBundle(): Promise<string> {
  const { KUBEADM_HA_LAB = "" } = await labEnvironment("lab");
  return JSON.parse(readFileSync(KUBEADM_HA_LAB, "utf8")).bundle.path;
}

/**
 * Extracts the control-plane binaries from a bundle's images into a subdirectory of `directory`, and returns its path.
 */
export async function controlPlanePrograms(bundle: string, directory: string, names = inImages): Promise<string> {
  const programs = join(directory, "programs");
  const images = join(directory, "images");
  for (const each of [programs, images]) mkdirSync(each);
  await output(["tar", "-C", images, "-xf", join(bundle, "images/kubernetes.tar")], { deadline: 120 });
  for (const { reference, files } of imagesIn(images)) {
    const name = names.find((each) => reference.includes(`/${each}:`));
    if (name === undefined) continue;
    for (const [, layer] of files.slice(1)) {
      const extract = ["tar", "-C", programs, "--wildcards", "--no-anchored", "--transform", "s,.*/,,", "-xf", layer];
      extract.push(`usr/local/bin/${name}`);
      await run(extract, { deadline: 60 });
    }
  }
  rmSync(images, { recursive: true });
  return programs;
}
