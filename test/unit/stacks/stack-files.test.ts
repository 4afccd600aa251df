import { describe, expect, test } from "vitest";
import { filesLike, textOf } from "../../support/docs";
import { marksIn, offeredIn } from "../../support/editor";
import { kubernetes, minor } from "../../support/place";

describe("an editor that uses stacks/schema.json", () => {
  const lab = textOf("stacks/Pulumi.lab.yaml");

  test.each(filesLike("stacks/*.yaml"))("finds no errors in %s", async (file) => {
    const text = textOf(file);
    expect(text).toMatch(/^# yaml-language-server: \$schema=schema\.json\n/);
    expect(await marksIn(text)).toEqual([]);
  });

  test.each([
    ["source: lab", "source: labb", ['labb: Value is not accepted. Valid values: "lab", "static", "aws".']],
    ["subnet: 10.89.40.0/24", "subnet: 10.89.40.0/24\n    zones: []", ["zones: Property zones is not allowed."]],
    ["protect: false", "protect: never", ['never: Incorrect type. Expected "boolean".']],
    [kubernetes, minor, [expect.stringMatching(`^${minor}: Expected a string.* quotes`)]],
    ["backup: {}", "backup: { keep: all }", ['all: Incorrect type. Expected "integer".']],
    [
      "  kubeadm-ha:cluster:",
      "  kubeadm-ha:giveup: []\n  kubeadm-ha:cluster:",
      ["kubeadm-ha:giveup: Property kubeadm-ha:giveup is not allowed."],
    ],
  ])("marks the error if %j is changed to %j", async (right, wrong, marks) => {
    expect(await marksIn(lab.replace(right, wrong))).toEqual(marks);
  });

  test("accepts encrypted values and the keys of Pulumi providers", async () => {
    const registries = "install: { mode: packages, registries: [{ host: r.example.com, password: { secure: v1:a } }] }";
    expect(await marksIn(lab.replace("protect: false", `${registries}\n  aws:region: eu-central-1`))).toEqual([]);
  });

  test("validates a separate machines file", async () => {
    const head = "# yaml-language-server: $schema=schema.json#/definitions/machines\n";
    const machines =
      "source: lab\nsubnet: 10.0.0.0/24\ncontrolPlanes:\n  - { name: cp-1, address: 10.0.0.1, zon: a }\n";
    expect(await marksIn(head + machines)).toEqual(["zon: Property zon is not allowed."]);
  });

  test("completes keys and values", async () => {
    expect(await offeredIn(`${lab}    cni: |`)).toEqual(["flannel", "none"]);
    expect(await offeredIn(`${lab}    security:\n      |`)).toContain("tlsMinVersion");
    expect(await offeredIn(lab.replace("    subnet", "    |\n    subnet"))).toEqual(["etcd", "workerPools"]);
  });
});
