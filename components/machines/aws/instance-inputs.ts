/** The inputs of an EC2 instance that the provider changes without stopping it. `kubeadm-ha plan` uses them too. */
export const harmlessInstanceInputs = [
  "iamInstanceProfile",
  "metadataOptions",
  "rootBlockDevice",
  "tags",
  "tagsAll",
  "vpcSecurityGroupIds",
  // New versions of the provider have added these with a default.
  "forceDestroy",
  "region",
];
