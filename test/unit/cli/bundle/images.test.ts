import { expect, test } from "vitest";
import { fullName } from "../../../../cli/bundle/images";
import { imagesInManifest } from "../../../../cli/bundle/requirements";
import { hook, yaml } from "../../../e2e/addons/manifests";

const digest = `@sha256:${"a".repeat(64)}`;

test.each([
  ["busybox", "docker.io/library/busybox:latest"],
  ["team/app:1.0", "docker.io/team/app:1.0"],
  ["index.docker.io/app:1", "docker.io/library/app:1"],
  ["registry:5000/app", "registry:5000/app:latest"],
  [`quay.io/team/app:v1${digest}`, `quay.io/team/app${digest}`],
])("%s is stored as %s", (image, name) => {
  expect(fullName(image)).toBe(name);
});

test("finds the images of all containers, except those of hooks that never run", () => {
  const object = (spec) => ({ apiVersion: "a/v1", kind: "A", metadata: { name: "a" }, spec });
  const pod = (image) => ({ template: { spec: { containers: [{ image }] } } });
  const manifest = yaml(
    object({ jobTemplate: pod("cron"), initContainers: [{ image: "init" }] }),
    object({ properties: { containers: { items: { properties: { image: { type: "string" } } } } } }),
    hook(object(pod("migrate")), "pre-upgrade"),
    hook(object(pod("uninstall")), "pre-delete"),
  );
  expect(imagesInManifest(manifest)).toEqual(["cron", "init", "migrate"]);
});
