# Copy this file to Pulumi.<stack>.yaml and edit the values. See docs/aws.md for costs and security group rules.
config:
  aws:region: eu-central-1
  aws-cluster:kubernetesVersion: 1.37.3
  aws-cluster:zones: [eu-central-1a, eu-central-1b, eu-central-1c]
  aws-cluster:allowedCidrs: [203.0.113.0/24] # the addresses that you and your CI connect from
