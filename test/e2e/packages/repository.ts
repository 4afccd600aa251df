import { createHash } from "node:crypto";
import {
  chmodSync,
  copyFileSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { minorOf } from "../../../components/util/versions";
import { output } from "../../support/process";
import { newSigningKey } from "../../support/shell/signing-key";

/** The description of a Debian package to build. */
interface Package {
  name: string;
  version: string;
  depends?: string;
  /** The files, by path relative to `/`. Each is a link to a file in the bundle, or has literal content. */
  files: Record<string, { from: string } | { text: string }>;
}

export interface Repository {
  /** The fingerprint of the signing key. */
  fingerprint: string;
  /** The file with the only valid copy of the key in the Kubernetes repositories. */
  extendedKey: string;
}

const unit = (exec: string, more = "") =>
  `[Unit]\nAfter=network-online.target\n[Service]\nExecStart=${exec}\nRestart=always\nRestartSec=10\n${more}[Install]\nWantedBy=multi-user.target\n`;

// https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/kubelet-integration/#the-kubelet-drop-in-file-for-systemd
const dropin = `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`;

/** Packages with the same names, versions and layout as on pkgs.k8s.io, but with the binaries from the bundle. */
function kubernetesPackages(bundle: string, version: string): Package[] {
  const program = (name: string) => ({ [`usr/bin/${name}`]: { from: join(bundle, "bin", name) } });
  const plugins = ["bridge", "host-local", "loopback", "portmap"];
  return [
    {
      name: "kubelet",
      version,
      depends: "iptables (>= 1.4.21), kubernetes-cni (>= 1.2.0), mount, util-linux",
      files: {
        ...program("kubelet"),
        "etc/default/kubelet": { text: "KUBELET_EXTRA_ARGS=\n" },
        "etc/kubernetes/manifests/.kubelet-keep": { text: "" },
        "var/lib/kubelet/.kubelet-keep": { text: "" },
        "usr/lib/systemd/system/kubelet.service": { text: unit("/usr/bin/kubelet", "StartLimitInterval=0\n") },
      },
    },
    {
      name: "kubeadm",
      version,
      depends: "cri-tools (>= 1.30.0)",
      files: { ...program("kubeadm"), "usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf": { text: dropin } },
    },
    { name: "kubectl", version, files: program("kubectl") },
    // A stub is enough, because kubeadm never runs crictl in these tests.
    { name: "cri-tools", version: "1.36.0-1.1", files: { "usr/bin/crictl": { text: "#!/bin/sh\nexit 1\n" } } },
    {
      name: "kubernetes-cni",
      version: "1.8.0-1.1",
      // The upstream package does not include the flannel plugin.
      files: Object.fromEntries(plugins.map((name) => [`opt/cni/bin/${name}`, { from: join(bundle, "cni", name) }])),
    },
  ];
}

/** Docker's containerd package, whose default configuration disables CRI. */
function dockerPackages(bundle: string, codename: string, release: number): Package[] {
  const programs = ["containerd", "containerd-shim-runc-v2", "ctr", "runc"];
  return [
    {
      name: "containerd.io",
      version: `2.3.7-1~debian.${release}~${codename}`,
      depends: "libc6, libseccomp2",
      files: {
        ...Object.fromEntries(programs.map((name) => [`usr/bin/${name}`, { from: join(bundle, "bin", name) }])),
        "etc/containerd/config.toml": { text: 'disabled_plugins = ["cri"]\n' },
        "usr/lib/systemd/system/containerd.service": {
          text: unit("/usr/bin/containerd", "Type=notify\nDelegate=yes\nKillMode=process\nLimitNPROC=infinity\n"),
        },
      },
    },
  ];
}

/**
 * Creates apt repositories in `root` with the layout of pkgs.k8s.io and download.docker.com, and signs them with a new
 * key. `bundles` maps each Kubernetes version to its bundle. The indexes also list other versions, which cannot be
 * downloaded, so that choosing a wrong version fails. As on pkgs.k8s.io after an expiry date, these Kubernetes
 * repositories serve the expired copy of the key, and only the repository of the next minor version has the extended
 * copy. `expired.key` is the expired copy.
 */
export async function makeRepositories(root: string, bundles: { [version: string]: string }): Promise<Repository> {
  const { fingerprint, expired, valid: key, gpg } = await newSigningKey();
  const arch = (await output(["dpkg", "--print-architecture"])).trim();
  const publish = async (folder: string, release: string, pool: string, packages: Package[], others: Package[]) => {
    const built = await Promise.all(packages.map((each) => build(join(root, folder), pool, arch, each)));
    const index = [
      ...built,
      ...others.map((each) => `${control(each, arch)}Filename: none.deb\nSize: 1\nSHA256: ${"0".repeat(64)}\n`),
    ];
    const list = join(release === "" ? "" : `stable/binary-${arch}`, "Packages");
    const at = join(root, folder, release);
    place(join(at, list), index.join("\n"));
    place(
      join(at, "Release"),
      `Origin: kubeadm-ha\nSuite: test\nCodename: ${release.split("/").pop()}\nArchitectures: ${arch}\nComponents: stable\nDate: ${new Date().toUTCString().replace("GMT", "UTC")}\nSHA256:\n ${sha256(join(at, list))} ${statSync(join(at, list)).size} ${list}\n`,
    );
    // A repository that serves the expired key was last signed before the extension.
    const time = folder.startsWith("k8s/") ? ["--faked-system-time=20240101T130000!", "--ignore-time-conflict"] : [];
    await gpg(...time, "--clearsign", "--output", join(at, "InRelease"), join(at, "Release"));
  };
  const fake = (name: string, other: string): Package => ({ name, version: other, files: {} });
  const names = ["kubelet", "kubeadm", "kubectl"];
  for (const [version, bundle] of Object.entries(bundles)) {
    const minor = minorOf(version);
    await publish(`k8s/v${minor}/deb`, "", "amd64", kubernetesPackages(bundle, `${version}-1.10`), [
      // Versions that must not be installed: an older package revision, a newer patch release, and a version that only
      // starts with the requested version.
      ...names.flatMap((name) => [
        fake(name, `${version}-1.9`),
        fake(name, `${minor}.99-1.1`),
        fake(name, `${version}0-1.1`),
      ]),
    ]);
    place(join(root, `k8s/v${minor}/deb/Release.key`), expired);
  }
  const newest = Math.max(...Object.keys(bundles).map((version) => Number(version.split(".")[1])));
  const extendedKey = join(root, `k8s/v1.${newest + 1}/deb/Release.key`);
  place(extendedKey, key);
  for (const [codename, release] of Object.entries({ bookworm: 12, trixie: 13 })) {
    const packages = dockerPackages(Object.values(bundles)[0], codename, release);
    await publish("docker/debian", `dists/${codename}`, "pool", packages, [fake("containerd.io", "99.0.0-1")]);
  }
  place(join(root, "docker/debian/gpg"), key);
  place(join(root, "expired.key"), expired);
  return { fingerprint, extendedKey };
}

/** Returns the `install` settings with which the machines in `subnet` get all packages and images through the proxy. */
export function installBy(proxy: string, fingerprint: string, subnet: string): Record<string, unknown> {
  return {
    mode: "packages",
    repository: "http://packages.test/k8s",
    keyFingerprint: fingerprint,
    containerd: "docker",
    containerdVersion: "2.3",
    containerdRepository: "http://packages.test/docker",
    containerdKeyFingerprint: fingerprint,
    proxy: { http: proxy, noProxy: [subnet] },
    registryMirrors: { "registry.k8s.io": proxy, "ghcr.io": proxy, "docker.io": proxy },
    // Required on a machine without CAP_SYS_RESOURCE, and harmless on other machines.
    restrictOomScoreAdj: true,
    swapInContainers: true,
  };
}

/** Builds a package in the pool directory, and returns its entry for the Packages index. */
async function build(root: string, pool: string, arch: string, what: Package): Promise<string> {
  mkdirSync(root, { recursive: true });
  const tree = mkdtempSync(join(root, `${what.name}-`));
  chmodSync(tree, 0o755);
  for (const [path, file] of Object.entries(what.files)) {
    const target = join(tree, path);
    if ("text" in file) place(target, file.text, path.includes("bin/") ? 0o755 : 0o644);
    else link(file.from, target);
  }
  const conffiles = Object.keys(what.files).filter((path) => path.startsWith("etc/") && !path.endsWith("-keep"));
  if (conffiles.length > 0) place(join(tree, "DEBIAN/conffiles"), conffiles.map((path) => `/${path}\n`).join(""));
  place(join(tree, "DEBIAN/control"), control(what, arch));
  const deb = join(pool, `${what.name}_${what.version}_${arch}.deb`);
  mkdirSync(join(root, pool), { recursive: true });
  // Skip compression to save time, because the package is used for only one test run.
  await output(["dpkg-deb", "--root-owner-group", "-Znone", "--build", tree, join(root, deb)], { deadline: 300 });
  return `${control(what, arch)}Filename: ${deb}\nSize: ${statSync(join(root, deb)).size}\nSHA256: ${sha256(join(root, deb))}\n`;
}

function control({ name, version, depends }: Package, arch: string): string {
  return `Package: ${name}\nVersion: ${version}\nArchitecture: ${arch}\nMaintainer: nobody <nobody@example.com>\n${depends ? `Depends: ${depends}\n` : ""}Description: for a test\n`;
}

function place(path: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode });
}

function link(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  try {
    linkSync(from, to);
  } catch {
    copyFileSync(from, to);
  }
}

function sha256(path: string): string {
  return createHash("sha256").update(readFileSync(path)).digest("hex");
}
