/** The trust policy that lets EC2 instances assume a role. */
export function instanceTrust(): string {
  return policy([{ Principal: { Service: "ec2.amazonaws.com" }, Action: ["sts:AssumeRole"] }]);
}

/**
 * The permissions of the AWS cloud controller manager, which reads instances and creates load balancers for Services.
 * This is the list at https://cloud-provider-aws.sigs.k8s.io/prerequisites/ without the permissions that only the
 * former in-tree volume plugin and routes needed.
 */
export function cloudControllerPolicy(): string {
  return policy([
    {
      Action: [
        "ec2:DescribeAvailabilityZones",
        "ec2:DescribeInstances",
        "ec2:DescribeInstanceTopology",
        "ec2:DescribeRegions",
        "ec2:DescribeRouteTables",
        "ec2:DescribeSecurityGroups",
        "ec2:DescribeSubnets",
        "ec2:DescribeVpcs",
        "elasticloadbalancing:Describe*",
      ],
      Resource: ["*"],
    },
    {
      Action: [
        "ec2:AuthorizeSecurityGroupIngress",
        "ec2:CreateSecurityGroup",
        "ec2:CreateTags",
        "ec2:DeleteSecurityGroup",
        "ec2:RevokeSecurityGroupIngress",
        "elasticloadbalancing:AddTags",
        "elasticloadbalancing:ApplySecurityGroupsToLoadBalancer",
        "elasticloadbalancing:AttachLoadBalancerToSubnets",
        "elasticloadbalancing:ConfigureHealthCheck",
        "elasticloadbalancing:CreateListener",
        "elasticloadbalancing:CreateLoadBalancer",
        "elasticloadbalancing:CreateLoadBalancerListeners",
        "elasticloadbalancing:CreateLoadBalancerPolicy",
        "elasticloadbalancing:CreateTargetGroup",
        "elasticloadbalancing:DeleteListener",
        "elasticloadbalancing:DeleteLoadBalancer",
        "elasticloadbalancing:DeleteLoadBalancerListeners",
        "elasticloadbalancing:DeleteTargetGroup",
        "elasticloadbalancing:DeregisterInstancesFromLoadBalancer",
        "elasticloadbalancing:DeregisterTargets",
        "elasticloadbalancing:DetachLoadBalancerFromSubnets",
        "elasticloadbalancing:ModifyListener",
        "elasticloadbalancing:ModifyLoadBalancerAttributes",
        "elasticloadbalancing:ModifyTargetGroup",
        "elasticloadbalancing:ModifyTargetGroupAttributes",
        "elasticloadbalancing:RegisterInstancesWithLoadBalancer",
        "elasticloadbalancing:RegisterTargets",
        "elasticloadbalancing:SetLoadBalancerPoliciesForBackendServer",
        "elasticloadbalancing:SetLoadBalancerPoliciesOfListener",
        "elasticloadbalancing:SetSecurityGroups",
      ],
      Resource: ["*"],
    },
    // Creating the first load balancer in an account also creates this service-linked role.
    {
      Action: ["iam:CreateServiceLinkedRole"],
      Resource: ["*"],
      Condition: { StringEquals: { "iam:AWSServiceName": "elasticloadbalancing.amazonaws.com" } },
    },
  ]);
}

/** Lets machines store backups in `location` (`bucket` or `bucket/path`): https://rclone.org/s3/#s3-permissions */
export function backupPolicy(location: string, writeOnly = false): string {
  const [bucket] = location.split("/");
  const Resource = [`arn:aws:s3:::${location.replace(/\/+$/, "")}/*`];
  // rclone uploads a large file in parts, and deletes them if the upload fails.
  const upload = ["s3:AbortMultipartUpload", "s3:PutObject", "s3:PutObjectAcl"];
  const bucketArn = `arn:aws:s3:::${bucket}`;
  return policy([
    { Action: ["s3:GetBucketLocation", ...(writeOnly ? [] : ["s3:ListBucket"])], Resource: [bucketArn] },
    { Action: [...(writeOnly ? [] : ["s3:DeleteObject", "s3:GetObject"]), ...upload], Resource },
    // For a bucket with a customer-managed key. An upload in parts also needs kms:Decrypt. Only S3 can use these
    // permissions, and only for this location.
    {
      Action: ["kms:Decrypt", "kms:GenerateDataKey"],
      Resource: ["*"],
      Condition: {
        StringLike: {
          "kms:ViaService": "s3.*.amazonaws.com",
          "kms:EncryptionContext:aws:s3:arn": [bucketArn, ...Resource],
        },
      },
    },
  ]);
}

/**
 * The AWS-managed policy for the EBS CSI controller. Unlike the first version, V2 covers only volumes that the driver
 * has tagged, so a pod cannot detach an etcd volume.
 * https://docs.aws.amazon.com/aws-managed-policy/latest/reference/AmazonEBSCSIDriverPolicyV2.html
 */
export const ebsCsiPolicyArn = "arn:aws:iam::aws:policy/AmazonEBSCSIDriverPolicyV2";

function policy(statements: object[]): string {
  return JSON.stringify({
    Version: "2012-10-17",
    Statement: statements.map((statement) => ({ Effect: "Allow", ...statement })),
  });
}
