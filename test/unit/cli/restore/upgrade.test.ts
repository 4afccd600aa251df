import { describe, expect, test } from "vitest";
import { etcdutl, RestorableCluster } from "../../../support/shell/restorable-cluster";

describe("a restore during or after an upgrade from 1.36 to 1.37", { timeout: 180_000 }, () => {
  test.each([
    ["1.36.8", 0],
    ["1.37.2", 0],
    ["1.35.4", 2],
  ])("with nodes at both versions, validating a backup of %s exits with %i", async (kubernetes, expected) => {
    const cluster = new RestorableCluster();
    for (const name of ["cp-2", "cp-3"]) cluster.setVersion(name, "1.36.8");
    const { status, output } = await cluster.restore(cluster.backup({ kubernetes }));
    expect(status, output).toBe(expected);
  });

  test("a backup of the next minor version is refused without an upgrade", async () => {
    const cluster = new RestorableCluster();
    const { status, output } = await cluster.restore(cluster.backup({ kubernetes: "1.38.0" }));
    expect(status, output).toBe(2);
    expect(output).toContain("Kubernetes version: 1.38");
  });

  test("the backup from before a finished upgrade is restored with its own kubeadm configuration", async () => {
    const cluster = new RestorableCluster();
    const { status, output } = await cluster.restore(cluster.backup({ kubernetes: "1.36.8" }), "--yes");
    expect(status, output).toBe(0);
    expect(cluster.words()).toEqual(["backup", "backup", "backup"]);
    expect(output).toContain("from before an upgrade");
    expect(output).not.toContain("reapplying");
  });

  test("a node without etcdutl uses the binary in its etcd image, and validation leaves no copy", async () => {
    const ctr = `[ "$4" = mount ] || exit 0
      mkdir -p "$6/usr/local/bin"; { echo '#!/bin/bash'; cat $there/etcdutl; } >"$6/usr/local/bin/etcdutl"`;
    const cluster = new RestorableCluster({ binaries: { ctr } });
    for (const machine of Object.values(cluster.machines)) machine.note("etcdutl", etcdutl);
    const { status, output } = await cluster.restore(cluster.backup());
    expect(status, output).toBe(0);
    expect(cluster.machines["cp-2"].files().join("\n")).not.toContain("etcdutl");
  });
});
