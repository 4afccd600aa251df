import { expect, test } from "vitest";
import { hashOutputs, judgeUpdate } from "../../../../../components/machines/vm/changes";

const policy = { updateOn: ["labels"], restartOn: ["cpu"] };
const inputs = { labels: { a: "1" }, cpu: { cores: 2, limit: 1 }, disk: 40, userData: "text" };
// Like a real provider, this one adds computed values, and reports the user data as a hash.
const outputs = { ...inputs, cpu: { ...inputs.cpu, sockets: 1 }, userData: "hash", tags: null, backups: false };
const labels = { labels: { a: "2" } };
const moreCores = { cpu: { cores: 4, limit: 1 } };

function judge({ before = {}, after = {}, drift = {}, ignored = [], hasBaseline = true, watched = undefined }) {
  const update = {
    oldInputs: { ...inputs, ...before },
    newInputs: { ...inputs, ...after },
    oldOutputs: { ...outputs, ...drift },
    ignored,
  };
  const own = { ...policy, watched };
  const verdict = judgeUpdate(update, own, hasBaseline ? hashOutputs(outputs, own) : undefined);
  return verdict.keys?.join() ?? verdict.effect;
}

test.each([
  ["a new label", { after: labels }, "harmless"],
  ["a new label without a baseline", { after: labels, hasBaseline: false }, "harmless"],
  ["a new label after a refresh that changed only empty values", { after: labels, drift: { tags: [] } }, "harmless"],
  ["a label that was changed in the console", { drift: labels }, "harmless"],
  ["a new label, and a default that the VM already has", { after: { ...labels, backups: false } }, "harmless"],
  ["a new label, and an input that a refresh has added", { before: { backups: false }, after: labels }, "harmless"],
  ["more cores", { after: moreCores }, "restart"],
  ["a deleted field", { after: { cpu: { cores: 2 } } }, "restart"],
  ["a new label, and drift that only the outputs show", { after: labels, drift: moreCores }, "restart"],
  ["the same without a baseline", { after: labels, drift: moreCores, hasBaseline: false }, "restart"],
  ["a new label, and drift in a setting that is not an input", { after: labels, drift: { backups: true } }, "restart"],
  ["no visible reason", {}, "restart"],
  ["a new default", { after: { backups: true } }, "backups"],
  ["drift in a setting that is not an input", { drift: { backups: true } }, "backups"],
  ["the same in ignoreChanges", { drift: { backups: true }, ignored: ["backups"] }, "restart"],
  ["a frozen input that the provider does not ignore", { drift: { disk: 80 }, ignored: ["disk"] }, "disk"],
  ["a new default on AWS", { after: { backups: true }, watched: ["cpu"] }, "restart"],
])("an update with %s", (_, change, verdict) => {
  expect(judge(change)).toBe(verdict);
});
