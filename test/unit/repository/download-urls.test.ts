import { beforeAll, expect, test } from "vitest";
import { bundleReleases, cloudImages, etcd, labReleases, standIns } from "../../support/bundle/releases";
import { filesLike, textOf } from "../../support/docs";

// Most test machines have no internet access, so a download runs only if the stand-in for upstream serves its URL.

/** Repositories that their own client reads and verifies, and files whose real checksum is in the configuration. */
const notServed = [
  // apt and dnf. test/e2e/packages/ creates repositories with these layouts.
  "pkgs.k8s.io/core:/stable:",
  "download.docker.com/linux",
  // Helm
  "helm.cilium.io",
  "kubernetes.github.io/cloud-provider-aws",
  "kubernetes-sigs.github.io/aws-ebs-csi-driver",
  // test/cni-example downloads the real file.
  "raw.githubusercontent.com/projectcalico/calico/v3.32.1/manifests/calico-vxlan.yaml",
  // The suite `platform` downloads the real files.
  "raw.githubusercontent.com/metallb/metallb/v0.16.1/config/manifests/metallb-native.yaml",
  "raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.37/deploy/local-path-storage.yaml",
  "github.com/kubernetes-sigs/gateway-api/releases/download/v1.5.1/standard-install.yaml",
];

const notDownloads = [
  /^checkip\.amazonaws\.com/,
  /\/docs\//,
  /^([^/]*\.)?(example(\.com)?|test|svc)\b/,
  /^(www\.w3\.org|json-schema\.org)\//,
  /^github\.com\/\$GITHUB_REPOSITORY/,
];

let served: string[];

beforeAll(async () => {
  const exampleEtcd = await etcd(standIns("arm64"), "3.6.11");
  const files = [await bundleReleases(standIns()), await labReleases(standIns()), exampleEtcd, cloudImages];
  served = files.flatMap((each) => [...each.keys()]);
});

/** Returns the URLs outside comments, without their scheme. Only the lab's scripts keep a public host in a variable. */
function urlsIn(file: string, text: string): string[] {
  const code = text.replaceAll(/^\s*(\/?\*|Documentation=).*|(^|\s)(#|\/\/).*/gm, "");
  const host = file.startsWith("lab/") ? /^(\$|[\w-]+\.[a-z])/ : /^[\w-]+\.[a-z]/;
  return [...code.matchAll(/https?:\/\/([^\s"'`]+)/g)].map(([, url]) => url).filter((url) => host.test(url));
}

/** A variable matches any text. The URL may also be the folder of a file. */
function isServed(url: string): boolean {
  const literals = url.split(/\$?\{[^}]*\}|\$\w+/).map((text) => text.replaceAll(/[^\w/-]/g, "\\$&"));
  const pattern = new RegExp(`^${literals.join(".+")}(/|$)`);
  return served.some((path) => pattern.test(path));
}

function unknownUrls(file: string, text = textOf(file)): string[] {
  return urlsIn(file, text)
    .filter((url) => !notDownloads.some((pattern) => pattern.test(url)))
    .filter((url) => !isServed(url) && !notServed.some((known) => url.startsWith(known)))
    .map((url) => `${file}: ${url}`);
}

test("test/support/bundle/releases.ts has every URL that the product, the scripts and the workflows download", () => {
  const files = filesLike(
    ".",
    ":!*.md",
    ":!*.json",
    ":!*.svg",
    ":!LICENSE",
    ":!test/*.ts",
    ":!test/*.snap",
    ":!test/fixtures",
  );
  expect(files).toEqual(expect.arrayContaining(["lab/tools.sh", "cli/bundle/contents.txt", "test/cni-example"]));
  expect(files.flatMap((file) => unknownUrls(file))).toEqual([]);
});

test.each([
  "curl -fsSL https://get.helm.sh/other.tar.gz",
  'download "$1" "https://github.com/etcd-io/etcd/releases/download/v$ETCD/SHA512SUMS"',
  'download "$1" "https://$module/releases/download/$version/checksums.txt"',
])("reports the URL in: %s", (line) => {
  expect(unknownUrls("lab/new.sh", `# https://vendor.io/manual\n${line}\n`)).toHaveLength(1);
});
