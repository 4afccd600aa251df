import { expect, test } from "vitest";
import { selectImages } from "../../../../components/kubeadm/versions/kept-images";

// test/integration/releases.test.ts checks that the stacks of earlier releases keep their images.

const table = { flannel: "flannel:new", flannelPlugin: "plugin:new", kubeRouter: "router:new" };
const release = { ...table, pause: "pause:new", etcd: "new" };
const same = { generation: "1", version: "1.37.3" };
const recorded = {
  etcdTag: "old",
  networkImages: { flannel: "flannel:old", flannelPlugin: "plugin:old", kubeRouter: "router:old" },
};

test.each([
  ["a new cluster", undefined],
  ["a new generation", { ...same, ...recorded, generation: "0" }],
  ["a minor upgrade", { ...same, version: "1.36.8" }],
  ["a patch upgrade", { ...same, ...recorded, version: "1.37.2" }],
])("%s gets the images of the version table", (_, previous) => {
  expect(selectImages(previous, same, release)).toEqual({ etcdTag: "new", networkImages: table });
});

test("any other cluster keeps its recorded images", () => {
  expect(selectImages({ ...same, ...recorded }, same, release)).toEqual(recorded);
});

test("a cluster that was created while its version was untested keeps kubeadm's etcd", () => {
  expect(selectImages({ ...same, etcdTag: "" }, same, release).etcdTag).toBe("");
});

test.each([
  ["1.35.4", "3.6.16-0"],
  ["1.36.8", "3.6.16-0"],
  ["1.37.2", "3.7.0-0"],
])("a cluster of Kubernetes %s without a record keeps etcd %s and flannel 0.28.11", (version, etcdTag) => {
  const settings = { ...same, version };
  expect(selectImages(settings, settings, release)).toEqual({
    etcdTag,
    networkImages: {
      flannel: "ghcr.io/flannel-io/flannel:v0.28.11",
      flannelPlugin: "ghcr.io/flannel-io/flannel-cni-plugin:v1.10.0-flannel1",
      kubeRouter: "router:new",
    },
  });
});
