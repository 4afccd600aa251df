import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { architectureOf } from "../../../../../components/machine-spec/architecture";
import { isLargeEnough, isNitro } from "../../../../../components/machines/aws/images";
import { balancerName, securityGroupName } from "../../../../../components/machines/aws/names";
import { place, subnetCidrs, zoneOf } from "../../../../../components/machines/aws/placement";
import { forwardingOnly, userData } from "../../../../../components/machines/aws/user-data";
import { overlap, parseCidr } from "../../../../../components/util/addresses";
import { root } from "../../../../support/place";
import { newSshKey } from "../../../../support/ssh-key";

const zones = ["r-1a", "r-1b", "r-1c"];
const named = (count: number) => Array.from({ length: count }, (_, i) => ({ name: `cp-${i + 1}` }));

describe("zones", () => {
  test.each([3, 5, 7])("%i machines are spread evenly", (count) => {
    const counts = zones.map((zone) => named(count).filter((machine) => zoneOf(machine, zones) === zone).length);
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
  });
  test("adding, removing or reordering machines does not move the other machines", () => {
    const placed = (machines: { name: string }[]) =>
      Object.fromEntries(place({ cluster: "c", zones, controlPlanes: machines }).map(({ name, zone }) => [name, zone]));
    const five = placed(named(5));
    expect(placed(named(7))).toMatchObject(five);
    expect(five).toMatchObject(placed(named(5).filter(({ name }) => name !== "cp-2")));
    expect(placed(named(5).reverse())).toEqual(five);
  });
  test("only the first label of a fully qualified name selects the zone", () => {
    for (const name of ["cp-1", "cp-2", "worker12"])
      expect(zoneOf({ name: `${name}.example2.com` }, zones)).toBe(zoneOf({ name }, zones));
    expect(zoneOf({ name: "bastion.example2.com" }, zones)).toBeUndefined();
  });

  test("an appended zone moves no machine, and is used only by machines that name it", () => {
    const more = [...zones, "r-1d"];
    for (const machine of named(7)) expect(zoneOf(machine, more), machine.name).toBe(zoneOf(machine, zones));
    expect(zoneOf({ name: "cp-4", zone: "r-1d" }, more)).toBe("r-1d");
  });
});

describe("subnets", () => {
  test.each(["10.0.0.0/16", "172.31.128.0/20", "192.168.4.0/24"])(
    "of the VPC %s are inside the VPC and do not overlap",
    (vpc) => {
      const all = [0, 1, 2, 3, 4, 5, 6, 7].flatMap((i) => Object.values(subnetCidrs(vpc, i)));
      expect(new Set(all).size).toBe(16);
      const parsed = all.map((cidr) => parseCidr(cidr) ?? expect.fail(cidr));
      const whole = parseCidr(vpc) ?? expect.fail(vpc);
      parsed.forEach((cidr, i) => {
        expect(overlap(whole, cidr)).toBe(true);
        for (const other of parsed.slice(i + 1)) expect(overlap(cidr, other), `${cidr} ${other}`).toBe(false);
      });
    },
  );
  test("of the default VPC are one private and one public /20 per zone", () => {
    expect([0, 1, 2].map((i) => subnetCidrs("10.0.0.0/16", i))).toEqual([
      { private: "10.0.0.0/20", public: "10.0.128.0/20" },
      { private: "10.0.16.0/20", public: "10.0.144.0/20" },
      { private: "10.0.32.0/20", public: "10.0.160.0/20" },
    ]);
  });
});

test("derives the CPU architecture, Nitro support and sufficient size from the instance type", () => {
  for (const type of ["t4g.micro", "m7g.large", "c6gn.xlarge", "r8gd.large", "x2gd.large", "im4gn.large", "a1.large"])
    expect(architectureOf(type), type).toBe("arm64");
  for (const type of ["t3.micro", "m6i.large", "g5.xlarge", "c7a.large", "m5zn.large", "i4i.large"])
    expect(architectureOf(type), type).toBe("x86_64");
  for (const type of ["t2.large", "m4.large", "c3.large", "i3.large"]) expect(isNitro(type), type).toBe(false);
  for (const type of ["t3.large", "m5.large", "c7g.large", "i3.metal", "i3en.large"])
    expect(isNitro(type), type).toBe(true);
  expect(["t3.micro", "m7g.medium"].map(isLargeEnough)).toEqual([false, false]);
  expect(["t3.medium", "t4g.medium", "m6i.large"].map(isLargeEnough)).toEqual([true, true, true]);
});

test("builds a load balancer name that AWS and kubeadm accept", () => {
  expect(balancerName("internal-tools")).toBe("int-tools-api");
  expect(balancerName("prod")).toBe("prod-api");
  expect(balancerName("Prod_EU.1")).toBe("prod-eu-1-api");
  for (const name of ["x".repeat(80), "a-".repeat(40), "-a-"])
    expect(balancerName(name)).toMatch(/^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])$/);
});

test("never starts a security group name with sg-, which AWS reserves for IDs", () => {
  expect(securityGroupName("prod", "etcd")).toBe("prod-etcd");
  expect(securityGroupName("sg-prod", "etcd")).toBe("cluster-sg-prod-etcd");
});

test("renders the user data of an etcd machine and of a bastion", () => {
  const boot = { hostname: "cp-1", hostKey: { private: "PRIVATE\nKEY\n", public: "ecdsa PUBLIC\n" } };
  expect(
    userData({
      ...boot,
      authorizedKeys: ["ssh-ed25519 CLIENT\n"],
      etcdVolume: { id: "vol-0a", script: "#!/bin/sh\necho\n", unit: "[Unit]\n" },
    }),
  ).toMatchSnapshot();
  expect(userData({ ...boot, authorizedKeys: [forwardingOnly("ssh-ed25519 CLIENT\n")] })).toMatchSnapshot();
});

test("the bastion keeps a key's source addresses", () => {
  expect(forwardingOnly('from="192.0.2.0/24"\tssh-ed25519 AAAA')).toMatch(
    /^from="192.0.2.0\/24",restrict,\S+ ssh-ed25519 AAAA$/,
  );
});

test("the largest cloudInit fits into EC2's user data", () => {
  const read = (name) => readFileSync(join(root, "components/machines/aws", name), "utf8");
  const data = userData({
    hostname: "x".repeat(63),
    hostKey: newSshKey("", "ecdsa"),
    authorizedKeys: [newSshKey().public],
    cloudInit: `a: ${"x".repeat(8189)}`,
    etcdVolume: { id: "vol-0123456789abcdef0", script: read("etcd-volume.sh"), unit: read("etcd-volume@.service") },
  });
  expect(Buffer.byteLength(data)).toBeLessThanOrEqual(16384);
});
