// Checks what users add to the instances: security groups, IAM policies, AMIs, SSH keys and cloud-init settings.

import type { Check } from "../../util/problems";
import { findCloudInitProblem } from "../vm/user-data";
import { listedMachines } from "./names";
import type { AwsMachinesArgs } from "./options";
import { userData } from "./user-data";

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
  // The value is not shown, because it may be a private key.
  for (const [i, key] of (args.authorizedKeys ?? []).entries())
    expect(
      /^(ssh|ecdsa|sk)-\S+ AAAA[\w+/=]+( .*)?$/.test(key.trim()),
      `authorizedKeys[${i}]`,
      "is not a public SSH key; expected: the one line of a file such as ~/.ssh/id_ed25519.pub",
    );
  userDataProblems(args, expect);
}

/** EC2 allows 16 KiB of user data, and the etcd volume's script and the generated keys take almost half of it. */
const maxAdded = 8 * 1024;

function userDataProblems({ cloudInit, authorizedKeys = [] }: AwsMachinesArgs, expect: Check): void {
  const problem = cloudInit === undefined ? undefined : findCloudInitProblem(cloudInit);
  expect(problem === undefined, "cloudInit", `${problem}`);
  if (problem !== undefined) return;
  const size = Buffer.byteLength(
    userData({ hostname: "", hostKey: { private: "", public: "" }, authorizedKeys, cloudInit }),
  );
  expect(
    size <= maxAdded,
    cloudInit === undefined ? "authorizedKeys" : "cloudInit",
    `needs ${size} bytes of user data; allowed: at most ${maxAdded} for cloudInit and authorizedKeys together`,
  );
}
