import { isSoundOnAws } from "../../../../support/pulumi/aws-graph";

isSoundOnAws("aws", {
  ways: ["stacked etcd", "internal"],
  voters: 3,
  volume: { size: 20, iops: 3000, throughput: 125 },
  tags: {},
  internal: true,
  cloudProvider: false,
  // `none` is also a valid value, and must not grant any IAM permissions.
  options: { cloudProvider: "none" },
});
