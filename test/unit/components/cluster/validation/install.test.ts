import { expect, test } from "vitest";
import { hostKey, labConfig, staticConfig } from "../../../../support/fixtures";
import { problems } from "../../../../support/problems";
import { lines, problem, report } from "./expected";

test("rejects a bundle with a relative source and an invalid checksum", () => {
  const raw = {
    ...staticConfig,
    cluster: { ...staticConfig.cluster, install: { mode: "bundle", source: "bundle", sha256: "abc" } },
  };
  expect(problems(raw)).toEqual(
    report([
      problem("cluster.install.sha256", '"abc"', "not a SHA-256", "sha256sum SHA256SUMS"),
      problem("cluster.install.source", '"bundle"', "absolute directory", "URL"),
    ]),
  );
});

test("reports every invalid package, proxy and mirror setting, and hides the proxy password", () => {
  const install = {
    mode: "packages",
    sha256: "abc",
    repository: "pkgs.k8s.io",
    keyFingerprint: "9A296436",
    containerdVersion: "v2.2",
    proxy: { http: "proxy:3128", https: "http://me:secret@proxy:3128", noProxy: ["a,b"] },
    registryMirrors: { "https://ghcr.io": "mirror.example.com" },
  };
  const raw = { ...labConfig, cluster: { ...labConfig.cluster, install } };
  const found = problems(raw).filter((line) => line.includes("cluster.install"));
  expect(found).toEqual(
    lines(
      problem("cluster.install.containerdVersion", '"v2.2"', "not a package version"),
      problem("cluster.install.keyFingerprint", '"9A296436"', "fingerprint", "gpg --show-keys --with-fingerprint FILE"),
      problem("cluster.install.proxy.http", '"proxy:3128"', "not an HTTP or HTTPS URL"),
      problem("cluster.install.proxy.https", '"http://…@proxy:3128"', "credentials"),
      problem("cluster.install.proxy.noProxy[0]", '"a,b"', "not a single host"),
      problem("cluster.install.registryMirrors.https://ghcr.io", '"https://ghcr.io"', "not a registry host"),
      problem("cluster.install.registryMirrors.https://ghcr.io", '"mirror.example.com"', "not an http(s) URL"),
      problem("cluster.install.repository", '"pkgs.k8s.io"', "not an http(s) URL"),
      problem("cluster.install.sha256", "does not apply in mode packages", "mode: bundle"),
    ),
  );
});

test("rejects etcdArchive without etcd machines, with a relative path and no checksum, or in mode preinstalled", () => {
  const etcd = [1, 2, 3].map((i) => ({ name: `etcd-${i}`, address: `10.0.1.${i}`, hostKey }));
  const found = (install: Record<string, string>, machines = {}) =>
    problems({
      ...staticConfig,
      machines: { ...staticConfig.machines, ...machines },
      cluster: { ...staticConfig.cluster, install },
    })
      .filter((line) => line.includes("cluster.install.etcd"))
      .map((line) => line.trim());
  const etcdArchive = "https://github.com/etcd-io/etcd/releases/download/v3.6.8/etcd-v3.6.8-linux-amd64.tar.gz";
  const etcdArchiveSha256 = "0".repeat(64);
  expect(found({ mode: "packages", etcdArchive, etcdArchiveSha256 }, { etcd })).toEqual([]);
  expect(found({ mode: "packages", etcdArchive, etcdArchiveSha256 })).toEqual(
    lines(problem("cluster.install.etcdArchive", "only to external etcd machines", "remove")),
  );
  expect(found({ mode: "packages", etcdArchive: "etcd.tar.gz" }, { etcd })).toEqual(
    lines(
      problem("cluster.install.etcdArchive", '"etcd.tar.gz"', "absolute file path", "URL"),
      problem("cluster.install.etcdArchiveSha256", '""', "not a SHA-256", "SHA256SUMS"),
    ),
  );
  expect(found({ mode: "preinstalled", etcdArchive }, { etcd })).toEqual(
    lines(problem("cluster.install.etcdArchive", "does not apply in mode preinstalled", "mode: packages")),
  );
});
