import { expect, test } from "vitest";
import { readPreview } from "../../../../../cli/lib/preview/preview";

test("a refresh step is not a change and does not hide the planned operation", () => {
  const urn = "urn:pulumi:prod::p::kubeadm-ha:index:KubeadmCluster$command:remote:Command::prod-x";
  const step = (op: string) => JSON.stringify({ sequence: 1, resourcePreEvent: { metadata: { op, urn } } });
  const ops = (...all: string[]) => readPreview(all.map(step).join("\n")).resources.map(({ op }) => op);
  expect(ops("refresh", "same")).toEqual(["same"]);
  expect(ops("refresh")).toEqual(["same"]);
  expect(ops("refresh", "update")).toEqual(["update"]);
  expect(ops("refresh", "create-replacement", "replace")).toEqual(["replace"]);
  // Pulumi reports "delete-replaced" alone if an earlier update replaced the resource but failed before the deletion.
  expect(ops("same", "delete-replaced")).toEqual(["same"]);
});

test("changes that a refresh finds are not operations of the update", () => {
  const urn = "urn:pulumi:prod::p::aws:ec2/instance:Instance::prod-cp-1";
  const read = (...ops: string[]) => {
    const steps = ops.map((op) => ({ op, urn, ...(op === "create" ? { newState: {} } : { oldState: {} }) }));
    return readPreview(JSON.stringify({ steps, changeSummary: {} })).resources;
  };
  // The instance was terminated outside of Pulumi.
  expect(read("delete", "create")).toMatchObject([{ op: "create", before: undefined }]);
  expect(read("update", "same")).toMatchObject([{ op: "same" }]);
});
