import { mkdirSync, readdirSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { isHttpAddress } from "../../components/util/addresses";
import { withoutSecrets } from "../../components/util/problems";
import type { FlagValues } from "../lib/command";
import { say } from "../lib/output";
import { runTool } from "../lib/process";
import { buildBundle } from "./build";
import type { bundle } from "./command";
import { type Contents, listContents } from "./contents";
import { fullName } from "./images";
import { listBalancerPackages } from "./packages";
import type { Requirements } from "./requirements";

type Flags = FlagValues<typeof bundle.flags>;

export async function runBundle(flags: Flags, [given]: string[]): Promise<number> {
  if ((given === undefined) !== (flags.list === true))
    throw new Error("expected either a directory or --list; see 'kubeadm-ha bundle --help'");
  const arch = parseArchitecture(flags.arch);
  const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "kubeadm-ha/downloads");
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  const requirements = await readRequirements(flags.stack, flags["kubernetes-version"], cache);
  const version = requirements.kubernetesVersion.replace(/^v/, "");
  const standard = mirrored(listContents(version, arch, requirements.imageRepository), flags.mirror);
  const images = [...new Set([...standard.images, ...requirements.images, ...(flags.image ?? [])].map(fullName))];
  const contents = { ...standard, images };
  if (flags.list) {
    process.stdout.write(formatContents(contents));
    return 0;
  }
  const directory = resolve(given);
  refuseUsed(directory);
  await runTool("skopeo", ["--version"]);
  const sha256 = await buildBundle(contents, arch, directory, cache);
  say(`built the bundle for Kubernetes ${version} on ${arch}; the downloads are cached in ${cache}`);
  process.stdout.write(instructions(directory, sha256, requirements));
  return 0;
}

function parseArchitecture(given: string): string {
  const arch = { x86_64: "amd64", aarch64: "arm64" }[given] ?? given;
  if (!/^[a-z][a-z0-9]+$/.test(arch))
    throw new Error(`--arch "${given}" is not an architecture; examples: amd64, arm64`);
  return arch;
}

async function readRequirements(
  stack: string | undefined,
  version: string | undefined,
  cache: string,
): Promise<Requirements> {
  if (stack === undefined && version !== undefined)
    return { kubernetesVersion: version, images: [], balancerPackages: listBalancerPackages(undefined, true) };
  // This module loads the Pulumi SDK, which is slow, and is not needed without a stack.
  const { readStackRequirements } = await import("./requirements.js");
  const requirements = await readStackRequirements(stack, cache);
  return { ...requirements, kubernetesVersion: version ?? requirements.kubernetesVersion };
}

function mirrored(contents: Contents, mirror?: string): Contents {
  if (mirror === undefined) return contents;
  if (!isHttpAddress(mirror)) throw new Error(`--mirror "${withoutSecrets(mirror)}" is not an http(s) URL`);
  const moved = (url: string): string => `${mirror.replace(/\/+$/, "")}/${url.slice("https://".length)}`;
  const releases = contents.releases.map((each) => ({
    ...each,
    url: moved(each.url),
    checksums: each.checksums && moved(each.checksums),
  }));
  return { ...contents, releases };
}

function formatContents({ releases, images, extracts }: Contents): string {
  const urls = releases.flatMap(({ url, checksums }) => (checksums ? [url, checksums] : [url])).map(withoutSecrets);
  return `${[...urls, ...images, ...extracts.map(({ image }) => image)].join("\n")}\n`;
}

function refuseUsed(directory: string): void {
  const found = statSync(directory, { throwIfNoEntry: false });
  if (found !== undefined && (!found.isDirectory() || readdirSync(directory).length > 0))
    throw new Error(
      `${directory} already exists; choose a new directory, because machines may use the existing bundle`,
    );
}

function instructions(directory: string, sha256: string, { balancerPackages, nodeLocal }: Requirements): string {
  const where = nodeLocal ? "API proxy on every node" : "load balancers";
  const balancers = balancerPackages.length > 0 ? `#   ${where}: ${balancerPackages.join(" ")}\n` : "";
  return `# Copy the directory to every machine, or serve it over HTTP and set source to its URL.
# Add these keys to kubeadm-ha:cluster:
install:
  mode: bundle
  source: ${JSON.stringify(directory)}
  sha256: "${sha256}"
# The machines also need these distribution packages (Debian's names), which 'kubeadm-ha check' verifies:
#   all machines: curl iproute2 diffutils, and a time synchronization service
#   nodes and etcd members: openssl ca-certificates tar
#   nodes: procps kmod dbus nftables iptables
${balancers}`;
}
