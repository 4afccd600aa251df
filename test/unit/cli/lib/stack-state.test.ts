import { expect, test } from "vitest";
import { StackState } from "../../../../cli/lib/stack-state";
import { secretSignature } from "../../../../components/util/secret-signature";

const secret = (value) => ({ [secretSignature]: "secret", plaintext: JSON.stringify(value) });
const cluster = (name, more = {}) => ({
  urn: `urn:pulumi:prod::site::kubeadm-ha:index:KubeadmCluster::${name}`,
  ...more,
});
const read = (...resources) => new StackState({ deployment: { resources } });

test("unwraps secrets at any depth, and lists those of the inputs", () => {
  const install = secret({ proxy: { http: secret("http://proxy.example.com") } });
  const found = read(cluster("a"), cluster("b", { inputs: { install } })).findComponent("KubeadmCluster", "b");
  const plain = { proxy: { http: "http://proxy.example.com" } };
  expect([found.inputs, found.secretInputs]).toEqual([{ install: plain }, [["install", plain]]]);
});

test("does not mistake a user's key `plaintext` for a secret", () => {
  const inputs = { labels: { plaintext: "no" } };
  expect(read(cluster("a", { inputs })).resources[0].inputs).toEqual(inputs);
});

test("omits the old copy of a replaced resource", () => {
  const { resources } = read(cluster("a", { id: "old", delete: true }), cluster("a", { id: "new" }));
  expect(resources.map(({ id }) => id)).toEqual(["new"]);
});
