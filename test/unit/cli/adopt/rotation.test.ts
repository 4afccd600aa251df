import { expect, test } from "vitest";
import { rotationWarnings } from "../../../../cli/adopt/own/rotation";
import { newAuthority } from "../../../support/authority";
import type { Any } from "../../../support/model";

const [old, next, root] = (await Promise.all([1, 2, 3].map(() => newAuthority()))).map((each) => each.certificate);
const rotated = { "pki/ca.crt": next, "pki/etcd/identity.pem": old };

function warnings(files: object, worker: string, aggregated: string): string[] {
  const machines = [
    { entry: { name: "cp-1" }, files },
    { entry: { name: "w-1" }, files: { "pki/ca.crt": worker } },
  ];
  const cluster = { documents: { aggregation: { "client-ca-file": aggregated } } };
  return rotationWarnings({ files, machines, cluster } as Any);
}

test.each([
  ["the workers", next + old, "aggregated API servers, w-1."],
  ["its last step", next, "aggregated API servers."],
])("a takeover names what trusts the old CA if phase 3 stopped at %s", (_, worker, names) => {
  const [warning] = warnings(rotated, worker, old + next);
  expect(warning).toContain(`trusted by ${names}`);
  expect(warning).toContain("keySets [initial, temporary]");
});

test("a complete rotation, the issuer of an intermediate CA and a user's own CA cause no warning", () => {
  expect(warnings(rotated, next.replaceAll("\n", "\r\n"), next)).toEqual([]);
  expect(warnings({ ...rotated, "pki/ca-chain.crt": next + root }, next + root, next)).toEqual([]);
  expect(warnings({ "pki/ca.crt": next }, next, next + root)).toEqual([]);
});

test("two key sets on the contacted node need a complete rotation", () => {
  const files = { ...rotated, "pki/ca.crt": next + old, "pki/ca-signer.crt": next };
  expect(warnings(files, next + old, next + old)).toEqual([expect.stringContaining("run a complete rotation")]);
});
