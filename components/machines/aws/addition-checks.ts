// Checks what users add to the instances: security groups, IAM policies, AMIs, SSH keys and cloud-init settings.

import { findAuthorizedKeyProblem, splitOptions } from "../../util/authorized-key";
import type { Check } from "../../util/problems";
import { findCloudInitProblems } from "../vm/cloud-config-checks";
import { encodeBody } from "../vm/multipart";
import { imageSource } from "./images";
import { listedMachines } from "./names";
import { type AwsMachinesArgs, awsDefaults } from "./options";

export function additionProblems(args: AwsMachinesArgs, expect: Check): void {
  const expectEach = (path: string, values: unknown[] | undefined, pattern: RegExp, what: string): void => {
    for (const [i, value] of (values ?? []).entries())
      expect(typeof value !== "string" || pattern.test(value), `${path}[${i}]`, `"${value}" is not ${what}`);
  };
  for (const [role, ids] of Object.entries(args.extraSecurityGroupIds ?? {}))
    expectEach(
      `extraSecurityGroupIds.${role}`,
      ids,
      /^sg-[\da-f]+$/,
      "a security group ID; example: sg-0123456789abcdef0",
    );
  const policy = "a policy ARN; example: arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryReadOnly";
  for (const [role, arns] of Object.entries(args.managedPolicyArns ?? {}))
    expectEach(`managedPolicyArns.${role}`, arns, /^arn:aws:iam::(aws|\d{12}):policy\/\S+$/, policy);
  const amis = listedMachines(args).map(({ path, amiId }) => ({ path: `${path}.amiId`, amiId }));
  for (const { path, amiId } of [{ path: "amiId", amiId: args.amiId }, ...amis])
    expect(
      amiId === undefined || /^ami-[\da-f]+$/.test(amiId),
      path,
      `"${amiId}" is not an AMI ID; example: ami-0123456789abcdef0`,
    );
  for (const [i, key] of (args.authorizedKeys ?? []).entries()) {
    const problem = findAuthorizedKeyProblem(key) ?? findOptionProblem(key);
    expect(problem === undefined, `authorizedKeys[${i}]`, `${problem}`);
  }
  userDataProblems(args, expect);
}

/** The bastion also gets the key, and other options would conflict with its restrictions. */
function findOptionProblem(key: string): string | undefined {
  const { options } = splitOptions(key);
  return options === undefined || /^from="[^"]*"$/.test(options)
    ? undefined
    : 'has an option other than from="…"; remove the option, or move the key to ssh_authorized_keys in cloudInit';
}

/** EC2 allows 16 KiB of user data, and the etcd volume's script and the generated keys take almost half of it. */
const maxAdded = 8 * 1024;

function userDataProblems({ cloudInit = "", authorizedKeys = [], image }: AwsMachinesArgs, expect: Check): void {
  const login = { name: imageSource(image ?? awsDefaults.image, "x86_64").user, isFromImage: true };
  for (const problem of findCloudInitProblems(cloudInit, login)) expect(false, "cloudInit", problem);
  const size = Buffer.byteLength(encodeBody([cloudInit, ...authorizedKeys].join("\n  - ")));
  expect(
    size <= maxAdded,
    cloudInit === "" ? "authorizedKeys" : "cloudInit",
    `needs ${size} bytes of user data; allowed: at most ${maxAdded} for cloudInit and authorizedKeys together, ` +
      "including comments",
  );
}
