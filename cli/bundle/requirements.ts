// Finds what a stack needs besides the standard contents of a bundle.

import { objectsIn } from "../../components/addons/manifest";
import { isSha256 } from "../../components/cluster/validation/install";
import { clusterSchema } from "../../components/cluster/validation/schema";
import { requireText } from "../../components/util/files";
import { problemText } from "../../components/util/problems";
import { shapeProblems } from "../../components/util/schema-errors";
import { isTree } from "../../components/util/yaml";
import type { Config } from "../../stacks/program/schema";
import { stackValues } from "../lib/stack/values";
import { download } from "./download";
import { listBalancerPackages } from "./packages";

export interface Requirements {
  kubernetesVersion: string;
  imageRepository?: string;
  images: string[];
  /** The Debian packages of the load balancers. */
  balancerPackages: string[];
  /** Whether every node needs those packages. */
  nodeLocal?: boolean;
}

type Addon = NonNullable<Config["cluster"]["addons"]>[number];

const schema = clusterSchema.pick({ kubernetesVersion: true, imageRepository: true, addons: true, loadBalancer: true });

/** Validates only the keys that it reads, because `install` cannot be complete before the bundle exists. */
export async function readStackRequirements(stack: string | undefined, cache: string): Promise<Requirements> {
  const { placed, mask } = await stackValues(stack);
  const { cluster, machines } = placed.raw;
  if (!isTree(cluster))
    throw new Error("the stack configuration has no key cluster; for your own program, pass --kubernetes-version");
  const own = Object.fromEntries(Object.entries(cluster).filter(([key]) => key in schema.shape));
  const problems = shapeProblems(schema, own, []).map((each) => ({ ...each, path: `cluster.${each.path}` }));
  if (problems.length > 0) throw new Error(mask(problemText(problems)));
  const {
    kubernetesVersion,
    imageRepository,
    addons = [],
    loadBalancer: { kind, virtualAddress, nodeLocal } = {},
  } = schema.parse(own);
  const images: string[] = [];
  for (const addon of addons) images.push(...(await listImages(addon, cache)));
  const hasMachines = isTree(machines) && Array.isArray(machines.loadBalancers) && machines.loadBalancers.length > 0;
  const hasVirtualAddress = virtualAddress !== undefined;
  const balancerPackages =
    hasVirtualAddress || hasMachines || nodeLocal ? listBalancerPackages(kind, hasVirtualAddress) : [];
  return { kubernetesVersion, imageRepository, images, balancerPackages, ...(nodeLocal && { nodeLocal }) };
}

async function listImages(
  { name, manifest, file, url, sha256 = "", checkImage }: Addon,
  cache: string,
): Promise<string[]> {
  const what = `the add-on ${name}`;
  if (url !== undefined && !isSha256(sha256)) throw new Error(`${what} has a url, but no valid sha256; set it`);
  const path = url === undefined ? file : await download(what, url, sha256.toLowerCase(), cache);
  const text = path === undefined ? (manifest ?? "") : requireText(`${what}:`, path);
  try {
    return [...imagesInManifest(text), ...(checkImage === undefined ? [] : [checkImage])];
  } catch (error) {
    throw new Error(`the manifest of ${what}${(error as Error).message}`);
  }
}

/** Returns the images of all pod templates, also in custom resources. Helm hooks that never run are skipped. */
export function imagesInManifest(text: string): string[] {
  const images = new Set<string>();
  const seen = new Set<unknown>();
  const visit = (value: unknown): void => {
    if (typeof value !== "object" || value === null || seen.has(value)) return;
    seen.add(value);
    for (const [key, each] of Object.entries(value)) {
      if (/^(c|initC)ontainers$/.test(key) && Array.isArray(each))
        for (const container of each) if (typeof container?.image === "string") images.add(container.image);
      visit(each);
    }
  };
  for (const object of objectsIn(text)) {
    const { annotations } = object.metadata as { annotations?: Record<string, string> };
    if (/install|upgrade/i.test(annotations?.["helm.sh/hook"] ?? "install")) visit(object);
  }
  return [...images];
}
