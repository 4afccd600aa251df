import { architectureOf } from "../../machine-spec/architecture";
import { isDnsName } from "../../util/addresses";
import { type Check, checks, type Problem } from "../../util/problems";
import { additionProblems } from "./addition-checks";
import { imageSize, isInstanceType, isLargeEnough, isNitro } from "./images";
import { listedMachines } from "./names";
import { networkProblems } from "./network-checks";
import { type AwsMachinesArgs, awsDefaults } from "./options";
import { mostZones, place, zoneOf } from "./placement";

/** Reports arguments that EC2 would reject or that would break high availability. `prefix` starts every path. */
export function awsProblems(args: AwsMachinesArgs, prefix: string): Problem[] {
  const { problems, check: expect } = checks(prefix);
  zoneProblems(args, expect);
  typeProblems(args, expect);
  volumeProblems(args, expect);
  networkProblems(args, expect);
  balancerProblems(args, expect);
  tagProblems(args, expect);
  additionProblems(args, expect);
  const { maxUnavailable: batch = 1 } = args;
  expect(Number.isInteger(batch) && batch >= 1, "maxUnavailable", `${batch} is not a batch size; allowed: 1 or more`);
  return problems;
}

/** Reports zones outside the provider's region, if the region is known. */
export function regionProblems(zones: string[], region: string | undefined, prefix: string): Problem[] {
  const wanted = zones[0]?.slice(0, -1);
  if (region === undefined || wanted === undefined || wanted === region) return [];
  const message =
    `${zones.join(", ")} are not in ${region}, the region of the AWS provider; change the zones, or run: ` +
    `pulumi config set aws:region ${wanted}`;
  return [{ path: `${prefix}zones`, message }];
}

function zoneProblems(args: AwsMachinesArgs, expect: Check): void {
  const { zones } = args;
  const region = zones[0]?.slice(0, -1);
  expect(
    new Set(zones).size === zones.length && zones.length >= 3 && zones.length <= mostZones,
    "zones",
    `found ${zones.join(", ") || "no zones"}; expected: 3 to ${mostZones} different zones, so that etcd keeps ` +
      "quorum if one zone fails",
  );
  zones.forEach((zone, i) => {
    expect(
      /^[a-z]{2}(-[a-z]+)+-\d[a-z]$/.test(zone),
      `zones[${i}]`,
      `"${zone}" is not an availability zone; example: eu-central-1a`,
    );
    expect(
      !/^(cn|[a-z]{2}-(gov|iso[a-z]?))-/.test(zone),
      `zones[${i}]`,
      `"${zone}" is in an unsupported AWS partition, which has separate accounts, images and policies; ` +
        "use a commercial region, or create the machines yourself and set machines.source to static",
    );
    expect(
      zone.slice(0, -1) === region,
      `zones[${i}]`,
      `"${zone}" is not in the same region as "${zones[0]}"; use one region, because a VPC cannot span regions`,
    );
  });
  for (const { path, ...machine } of listedMachines(args)) {
    const zone = zoneOf(machine, zones);
    const known = zone === undefined || zones.includes(zone);
    expect(known, `${path}.zone`, `"${zone}" is not listed in zones; allowed: ${zones.join(", ")}`);
    expect(
      zone !== undefined,
      `${path}.zone`,
      `missing; "${machine.name}" does not end in a number, so no zone can be chosen automatically; set zone`,
    );
  }
  const { bastion } = args;
  expect(
    bastion?.zone === undefined || zones.includes(bastion.zone),
    "bastion.zone",
    `"${bastion?.zone}" is not listed in zones; allowed: ${zones.join(", ")}`,
  );
  spreadProblems(args, expect);
}

/** etcd must keep quorum when any single zone fails. */
function spreadProblems(args: AwsMachinesArgs, expect: Check): void {
  if (new Set(args.zones).size < 3) return;
  const voters = place(args).filter(({ etcd }) => etcd);
  const most = Math.floor((voters.length - 1) / 2);
  const list = args.etcd?.length ? "etcd" : "controlPlanes";
  for (const zone of new Set(voters.map((voter) => voter.zone))) {
    const inZone = voters.filter((voter) => voter.zone === zone).map(({ name }) => name);
    expect(
      inZone.length <= most || voters.length < 3,
      list,
      `${inZone.join(", ")} are all in ${zone}, so etcd would lose quorum if that zone fails; ` +
        `allowed: at most ${most} of the ${voters.length} etcd members in one zone`,
    );
  }
}

function typeProblems(args: AwsMachinesArgs, expect: Check): void {
  const types = Object.entries({ ...awsDefaults.instanceTypes, ...args.instanceTypes });
  for (const [role, type] of types) checkType(`instanceTypes.${role}`, type, role, expect);
  for (const { path, list, instanceType } of listedMachines(args)) {
    const role = list === "controlPlanes" ? "controlPlane" : list;
    if (instanceType !== undefined) checkType(`${path}.instanceType`, instanceType, role, expect);
  }
  const members = place(args).filter(({ role }) => role === "etcd");
  const architectures = [...new Set(members.map(({ instanceType }) => architectureOf(instanceType)))];
  expect(
    architectures.length < 2,
    "etcd",
    `the instance types mix ${architectures.join(" and ")} CPUs; expected: one architecture, because all members ` +
      "install etcd from the same archive; use the architecture of the existing members",
  );
}

function checkType(path: string, type: string, role: string, expect: Check): void {
  if (!isInstanceType(type)) {
    expect(false, path, `"${type}" is not an instance type; examples: m6i.large, m7g.large`);
    return;
  }
  expect(
    !["controlPlane", "etcd"].includes(role) || isNitro(type),
    path,
    `"${type}" is not a Nitro instance type, so the etcd volume cannot be identified as an NVMe device; ` +
      "expected: a newer generation, such as m6i or m7g",
  );
  expect(
    role !== "controlPlane" || isLargeEnough(type),
    path,
    `"${type}" has less than the 2 CPUs and 1700 MB of memory that kubeadm requires; use a larger instance type`,
  );
}

/** https://docs.aws.amazon.com/ebs/latest/userguide/general-purpose.html#gp3-ebs-volume-type */
function volumeProblems(args: AwsMachinesArgs, expect: Check): void {
  const roots = listedMachines(args).map((each) => ({
    path: `${each.path}.rootVolumeSize`,
    root: each.rootVolumeSize,
  }));
  for (const { path, root = awsDefaults.rootVolumeSize } of [
    { path: "rootVolumeSize", root: args.rootVolumeSize },
    ...roots,
  ])
    expect(
      Number.isInteger(root) && root >= 20 && root <= 16384,
      path,
      `${root} GiB is not a valid size; allowed: 20 to 16384 (the image alone takes ${imageSize} GiB)`,
    );
  const { size, iops, throughput } = { ...awsDefaults.etcdVolume, ...args.etcdVolume };
  expect(
    Number.isInteger(size) && size >= 8 && size <= 16384,
    "etcdVolume.size",
    `${size} GiB is not a valid size; allowed: 8 (etcd's recommended maximum database size) to 16384`,
  );
  expect(
    Number.isInteger(iops) && iops >= 3000 && iops <= Math.min(80000, Math.max(3000, size * 500)),
    "etcdVolume.iops",
    `${iops} is out of range; allowed: 3000 to 80000, and above 3000 at most 500 per GiB of etcdVolume.size`,
  );
  expect(
    Number.isInteger(throughput) && throughput >= 125 && throughput <= Math.min(2000, iops / 4),
    "etcdVolume.throughput",
    `${throughput} MiB/s is out of range; allowed: 125 to 2000, and at most a quarter of iops (${iops})`,
  );
}

function balancerProblems(args: AwsMachinesArgs, expect: Check): void {
  const { networkLoadBalancer: balancer } = args;
  if (!balancer) return;
  expect(
    !args.loadBalancers?.length,
    "networkLoadBalancer",
    "cannot be combined with loadBalancers; remove one of them",
  );
  const { dnsName, hostedZoneId } = balancer;
  expect(
    (dnsName === undefined) === (hostedZoneId === undefined),
    `networkLoadBalancer.${dnsName === undefined ? "dnsName" : "hostedZoneId"}`,
    `missing, but ${dnsName === undefined ? "hostedZoneId" : "dnsName"} is set; set both or neither`,
  );
  expect(
    dnsName === undefined || (isDnsName(dnsName) && dnsName.includes(".")),
    "networkLoadBalancer.dnsName",
    `"${dnsName}" is not a lowercase, fully qualified DNS name; example: api.example.com`,
  );
  expect(
    hostedZoneId === undefined || /^Z[A-Z0-9]{1,31}$/.test(hostedZoneId),
    "networkLoadBalancer.hostedZoneId",
    `"${hostedZoneId}" is not a Route 53 hosted zone ID; example: Z0123456789ABCDEFGHIJ`,
  );
}

/**
 * https://docs.aws.amazon.com/tag-editor/latest/userguide/best-practices-and-strats.html#id_tags_naming_best_practices
 */
function tagProblems({ tags = {} }: AwsMachinesArgs, expect: Check): void {
  expect(
    Object.keys(tags).length <= 40,
    "tags",
    `has ${Object.keys(tags).length} tags; allowed: at most 40, because kubeadm-ha adds its own tags`,
  );
  for (const [key, value] of Object.entries(tags)) {
    expect(
      /^[\p{L}\p{N} _.:/=+@-]{1,128}$/u.test(key) && !/^aws:/i.test(key),
      `tags.${key}`,
      `"${key}" is not a valid tag key; allowed: 1 to 128 letters, digits, spaces and _.:/=+-@, ` +
        "not starting with aws:",
    );
    expect(
      /^[\p{L}\p{N} _.:/=+@-]{0,256}$/u.test(value),
      `tags.${key}`,
      `"${value}" is not a valid tag value; allowed: at most 256 letters, digits, spaces and _.:/=+-@`,
    );
  }
}
