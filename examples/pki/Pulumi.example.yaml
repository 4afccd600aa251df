# Copy this file to Pulumi.<stack>.yaml and edit the values.
config:
  pki:endpoint: api.example.com:6443
  pki:validityDays: 90
