import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import releases from "../../components/kubeadm/versions/releases.json";
import { supportedVersions } from "../../components/kubeadm/versions/supported";
import { minorOf } from "../../components/util/versions";

/** A file of an upstream release. */
export interface Release {
  name: string;
  url: string;
  /** The URL of upstream's checksum file, if upstream publishes such a file. */
  checksums?: string;
  /** The checksum that contents.txt pins instead. */
  sha256?: string;
  /** The folder in the bundle. */
  folder: string;
  /** The paths of the binaries in the archive. Empty if the download is itself the binary. */
  members: string[];
}

/** A binary that upstream ships in an image. */
export interface Extract {
  image: string;
  path: string;
  folder: string;
}

export interface Contents {
  releases: Release[];
  images: string[];
  extracts: Extract[];
}

const defaultRegistry = "registry.k8s.io";

/** Reads contents.txt for one Kubernetes version, such as `1.37.2`. */
export function listContents(kubernetes: string, arch: string, registry = defaultRegistry): Contents {
  const row = (releases as Record<string, (typeof releases)["1.36"]>)[minorOf(kubernetes)];
  if (row === undefined || !/^\d+\.\d+\.\d+$/.test(kubernetes))
    throw new Error(`cannot build a bundle for Kubernetes "${kubernetes}"; expected one of: ${supportedVersions()}`);
  const values: Record<string, string> = {
    ...{ ...row, kubernetes, arch, registry, etcdImage: row.etcd, etcd: row.etcd.replace(/-.*/, "") },
    // kubeadm omits this folder for any other registry.
    corednsRegistry: registry === defaultRegistry ? `${registry}/coredns` : registry,
  };
  const lines = readFileSync(join(__dirname, "contents.txt"), "utf8")
    .split("\n")
    .map((line) => line.replaceAll(/\{(\w+)\}/g, (text, key) => values[key] ?? text).split(" "))
    .map((words) => words.map((word) => word.replaceAll("{version}", words[2])));
  const of = (keyword: string): string[][] => lines.filter(([first]) => first === keyword);
  const pins = new Map(of("sha256").map(([, file, sum]) => [file, sum]));
  return {
    releases: of("release").map(([, name, , url, checksums, folder, ...members]) => ({
      ...{ name, url, folder, members },
      ...(checksums === "pinned"
        ? { sha256: pins.get(posix.basename(url)) }
        : { checksums: new URL(checksums, url).href }),
    })),
    images: of("image").map(([, image]) => image),
    extracts: of("extract").map(([, image, path, folder]) => ({ image, path, folder })),
  };
}
