import { beforeEach, expect, test } from "vitest";
import releases from "../../../../components/kubeadm/versions/releases.json";
import { releaseOf, sandboxImage, supportedVersions } from "../../../../components/kubeadm/versions/supported";
import { LabHome } from "../../../support/lab-home";

let home: LabHome;

beforeEach(() => {
  home = new LabHome();
});

test("the lab uses the component versions that releases.json lists for its Kubernetes version", () => {
  const names = ["KUBERNETES", "PAUSE", "ETCD_IMAGE", "ETCD", "COREDNS", "FLANNEL"];
  const [kubernetes, ...found] = home.bash(`echo ${names.map((name) => `$${name}`).join(" ")}`).split(" ");
  const row = releases[kubernetes.replace(/\.\d+$/, "") as keyof typeof releases];
  expect(found).toEqual([row.pause, row.etcd, row.etcd.replace(/-\d+$/, ""), row.coredns, row.flannel]);
});

test("finds the images of each supported minor version, and rejects unsupported or malformed versions", () => {
  for (const [minor, row] of Object.entries(releases)) {
    const release = releaseOf(`${minor}.0`);
    expect(release?.pause).toBe(`registry.k8s.io/pause:${row.pause}`);
    expect(release && sandboxImage(release, "mirror.example.com")).toBe(`mirror.example.com/pause:${row.pause}`);
    expect(supportedVersions()).toContain(`${minor}.x`);
  }
  for (const version of ["1.1.0", "1.36", "v1.36.3", "1.36.3-rc.0", ""])
    expect(releaseOf(version), version).toBe(undefined);
});
