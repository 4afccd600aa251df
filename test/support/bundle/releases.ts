// Upstream's releases, with stand-in binaries. Each function follows the release script that its comment cites. The
// names and versions deliberately do not come from the code that downloads them: after a version change, read the
// script of the new version, and then change the version here.

import { zipSync } from "fflate";
import versions from "../../../components/kubeadm/versions/releases.json";
import { kubernetes, minor } from "../place";
import { clearsigned, sha256, sumLine, tar } from "./archives";
import type { Files } from "./file-server";

/** The architecture, and a function that returns the content of a binary such as `bin/kubelet` or `cni/bridge`. */
export interface Build {
  arch: string;
  binary: (path: string) => Buffer;
}

type Release = (build: Build) => Files | Promise<Files>;

/** Returns a build in which each binary contains its own path. */
export function standIns(arch = "amd64"): Build {
  return { arch, binary: (path) => Buffer.from(`the binary ${path}`) };
}

const inFolder = (folder: string, files: Record<string, Buffer | string>): Files =>
  new Map(Object.entries(files).map(([name, content]) => [`${folder}/${name}`, content]));

const onGitHub = (repository: string, version: string, files: Record<string, Buffer | string>): Files =>
  inFolder(`github.com/${repository}/releases/download/v${version}`, files);

/** Packs the binaries `from/NAME` as `prefix` followed by NAME. */
const archive = ({ binary }: Build, prefix: string, from: string, ...names: string[]): Promise<Buffer> =>
  tar(Object.fromEntries(names.map((name) => [`${prefix}${name}`, binary(`${from}/${name}`)])));

/** The checksum list of a release with several files. The lines of other files come first. */
const sumList = (name: string, content: Buffer, algorithm?: string): string =>
  [`${name}.sbom`, `other-${name}`].map((other) => sumLine(other, other, algorithm)).join("") +
  sumLine(name, content, algorithm);

/**
 * WriteChecksums writes only the sum, without a name or a newline.
 * https://github.com/kubernetes/release/blob/f618b2a3/pkg/release/release.go
 */
const kubernetesRelease: Release = ({ arch, binary }) =>
  inFolder(
    `dl.k8s.io/release/v${kubernetes}/bin/linux/${arch}`,
    Object.fromEntries(
      ["kubeadm", "kubelet", "kubectl"].flatMap((name) => [
        [name, binary(`bin/${name}`)],
        [`${name}.sha256`, sha256(binary(`bin/${name}`))],
      ]),
    ),
  );

/**
 * https://github.com/etcd-io/etcd/blob/v3.7.0/scripts/build-binary.sh
 * https://github.com/etcd-io/etcd/blob/v3.7.0/scripts/release.sh
 */
export async function etcd(build: Build, version: string = versions[minor].etcd.replace(/-.*/, "")): Promise<Files> {
  const folder = `etcd-v${version}-linux-${build.arch}`;
  const name = `${folder}.tar.gz`;
  const content = await archive(build, `${folder}/`, "bin", "etcd", "etcdctl", "etcdutl");
  return onGitHub("etcd-io/etcd", version, { [name]: content, SHA256SUMS: sumList(name, content) });
}

/** The target static-release of https://github.com/containerd/containerd/blob/v2.3.0/Makefile */
const containerd: Release = async (build) => {
  const name = `containerd-static-2.3.9-linux-${build.arch}.tar.gz`;
  const content = await archive(build, "bin/", "bin", "containerd", "containerd-shim-runc-v2", "ctr");
  return onGitHub("containerd/containerd", "2.3.9", { [name]: content, [`${name}.sha256sum`]: sumLine(name, content) });
};

/**
 * The archive is packed from `.`, so each member starts with `./`.
 * https://github.com/containernetworking/plugins/blob/v1.9.1/.github/workflows/release.yaml
 */
const cni: Release = async (build) => {
  const name = `cni-plugins-linux-${build.arch}-v1.10.0.tgz`;
  const content = await archive(build, "./", "cni", "bridge", "host-local", "loopback", "portmap");
  const files = { [name]: content, [`${name}.sha256`]: sumLine(name, content) };
  return onGitHub("containernetworking/plugins", "1.10.0", files);
};

/** release_build.sh and release_sign.sh in https://github.com/opencontainers/runc/tree/main/script */
const runc: Release = ({ arch, binary }) =>
  onGitHub("opencontainers/runc", "1.5.4", {
    [`runc.${arch}`]: binary("bin/runc"),
    "runc.sha256sum": clearsigned(sumList(`runc.${arch}`, binary("bin/runc"))),
  });

/** There is no checksum file. https://github.com/FiloSottile/age/blob/v1.3.1/.github/workflows/build.yml */
const age: Release = async (build) =>
  onGitHub("FiloSottile/age", "1.3.2", {
    [`age-v1.3.2-linux-${build.arch}.tar.gz`]: await archive(build, "age/", "bin", "age"),
  });

/**
 * https://github.com/rclone/rclone/blob/v1.75.0/bin/cross-compile.go
 * The targets sign_upload and upload of https://github.com/rclone/rclone/blob/v1.75.0/Makefile
 */
const rclone: Release = ({ arch, binary }) => {
  const folder = `rclone-v1.76.1-linux-${arch}`;
  const content = Buffer.from(zipSync({ [`${folder}/rclone`]: binary("bin/rclone") }, { level: 1 }));
  const sums = clearsigned(sumList(`${folder}.zip`, content));
  return inFolder("downloads.rclone.org/v1.76.1", { [`${folder}.zip`]: content, SHA256SUMS: sums });
};

/**
 * https://github.com/pulumi/pulumi/blob/master/.goreleaser.yml
 * https://github.com/pulumi/pulumi/blob/v3.259.0/scripts/prep-for-goreleaser.sh
 * https://github.com/pulumi/pulumi/blob/v3.259.0/.github/workflows/sign.yml
 */
const pulumi: Release = async (build) => {
  const name = `pulumi-v3.281.0-linux-${build.arch === "amd64" ? "x64" : build.arch}.tar.gz`;
  const hosts = ["nodejs", "python", "python-exec"].map((language) => `pulumi-language-${language}`);
  const content = await archive(build, "pulumi/", "bin", "pulumi", ...hosts);
  const files = { [name]: content, "pulumi-3.281.0-checksums.txt": sumList(name, content) };
  return onGitHub("pulumi/pulumi", "3.281.0", files);
};

/**
 * The checksum file has GoReleaser's default name and format.
 * https://github.com/pulumi/pulumi-command/blob/v1.2.1/.goreleaser.yml
 * https://github.com/goreleaser/goreleaser/blob/025da554/internal/pipe/checksums/checksums.go
 */
const pulumiCommand: Release = async (build) => {
  const name = `pulumi-resource-command-v1.2.1-linux-${build.arch}.tar.gz`;
  const content = await archive(build, "", "bin", "pulumi-resource-command");
  const files = { [name]: content, "pulumi-command_1.2.1_checksums.txt": sumList(name, content) };
  return onGitHub("pulumi/pulumi-command", "1.2.1", files);
};

/**
 * The workflow runs `shasum ./*.tar.gz`, so the sums are SHA-1 and the names start with `./`.
 * https://github.com/pulumi/pulumi-tls/blob/v5.5.1/scripts/crossbuild.mk
 * https://github.com/pulumi/pulumi-tls/blob/v5.5.1/.github/workflows/publish.yml
 */
const bridgedProvider =
  (provider: string, version: string): Release =>
  async (build) => {
    const name = `pulumi-resource-${provider}-v${version}-linux-${build.arch}.tar.gz`;
    const content = await archive(build, "./", "bin", `pulumi-resource-${provider}`);
    const files = {
      [name]: content,
      [`pulumi-${provider}_${version}_checksums.txt`]: sumList(`./${name}`, content, "sha1"),
    };
    return onGitHub(`pulumi/pulumi-${provider}`, version, files);
  };

/**
 * The checksum file is named after the project, and the archive after the binary.
 * https://github.com/pulumi/pulumi-yaml/blob/v1.25.0/.goreleaser.yml
 */
const pulumiYaml: Release = async (build) => {
  const name = `pulumi-language-yaml-v1.25.0-linux-${build.arch}.tar.gz`;
  const content = await archive(build, "", "bin", "pulumi-language-yaml");
  const files = { [name]: content, "pulumi-yaml-1.25.0-checksums.txt": sumList(name, content) };
  return onGitHub("pulumi/pulumi-yaml", "1.25.0", files);
};

/** The lab requests these paths to find out whether it can pull images. */
const registries: Release = () =>
  new Map(["registry.k8s.io", "ghcr.io", "registry-1.docker.io"].map((host) => [`${host}/v2/`, "{}"]));

/** The targets dist and checksum: https://github.com/helm/helm/blob/0052fe64/Makefile */
const helm: Release = async (build) => {
  const name = `helm-v4.2.0-linux-${build.arch}.tar.gz`;
  const content = await archive(build, `linux-${build.arch}/`, "helm", "helm");
  return inFolder("get.helm.sh", { [name]: content, [`${name}.sha256sum`]: sumLine(name, content) });
};

async function filesOf(releases: Release[], build: Build): Promise<Files> {
  return new Map((await Promise.all(releases.map((release) => release(build)))).flatMap((files) => [...files]));
}

/** The files that `kubeadm-ha bundle` downloads. */
export function bundleReleases(build: Build): Promise<Files> {
  return filesOf([kubernetesRelease, etcd, containerd, cni, runc, age, rclone], build);
}

/** The files that the lab and the test support scripts download. */
export function labReleases(build: Build): Promise<Files> {
  const tools = [pulumi, pulumiCommand, bridgedProvider("tls", "5.6.1"), bridgedProvider("aws", "7.48.0"), pulumiYaml];
  return filesOf([kubernetesRelease, etcd, containerd, cni, ...tools, helm, registries], build);
}

/** The images that the workflow `first-run` boots. They are single files, which follow no release script here. */
export const cloudImages: Files = new Map(
  [
    "cloud-images.ubuntu.com/releases/24.04/release/ubuntu-24.04-server-cloudimg-amd64.img",
    "cloud-images.ubuntu.com/releases/26.04/release/ubuntu-26.04-server-cloudimg-amd64.img",
    "dl.rockylinux.org/pub/rocky/9/images/x86_64/Rocky-9-GenericCloud-Base.latest.x86_64.qcow2",
    "dl.rockylinux.org/pub/rocky/10/images/x86_64/Rocky-10-GenericCloud-Base.latest.x86_64.qcow2",
  ].map((path) => [path, `the image ${path}`]),
);
