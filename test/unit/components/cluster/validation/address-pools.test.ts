import { expect, test } from "vitest";
import { addressPoolWarnings } from "../../../../../components/cluster/validation/address-pools";
import { argumentPaths } from "../../../../../components/cluster/validation/plan";

const used = [
  { owner: "cp-1", address: "10.0.0.11" },
  { owner: "cp-1", address: "cp-1.example.com" },
  { owner: "cp-2", address: "fd00::12" },
];
const manifest = (addresses: unknown, apiVersion = "metallb.io/v1beta1") =>
  JSON.stringify({ apiVersion, kind: "IPAddressPool", metadata: { name: "public" }, spec: { addresses } });
const warnings = (text: string) => addressPoolWarnings([undefined, text], used, argumentPaths);

test.each([
  ["10.0.0.0/24", "cp-1"],
  ["10.0.0.200/24", "cp-1"],
  ["10.0.0.11/32", "cp-1"],
  ["10.0.0.2-10.0.0.11", "cp-1"],
  ["10.0.0.11 - 10.0.1.2", "cp-1"],
  ["fd00::/64", "cp-2"],
  ["fd00::9-fd00::100", "cp-2"],
])("the range %s contains an address of %s, and the warning does not quote it", (range, owner) => {
  const [{ path, message }, ...others] = warnings(manifest(["192.0.2.0/24", range]));
  expect([path, others]).toEqual(["addons[1]", []]);
  expect(message).toContain(`spec.addresses[1] of the IPAddressPool public overlaps with ${owner}.`);
  expect(message).not.toContain(range);
});

test.each([[["10.0.0.12-10.0.0.110", "10.0.0.0/29", "::-::ffff:ffff"]], [["x", "10.0.0.1-", 5, null]], [undefined]])(
  "the ranges %j cause no warning",
  (addresses) => expect(warnings(manifest(addresses))).toEqual([]),
);

test("other kinds and invalid manifests cause no warning", () => {
  expect(warnings(manifest(["10.0.0.0/24"], "example.com/v1"))).toEqual([]);
  expect(warnings("kind: IPAddressPool")).toEqual([]);
});
