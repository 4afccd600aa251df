# Copy this file to Pulumi.<stack>.yaml and edit the values. Then set the API token:
#   pulumi config set --secret hcloud:token
config:
  hetzner:image: debian-13 # or the ID of your snapshot
  hetzner:sshKey: admin # the name of an SSH key in your Hetzner project
  hetzner:allowedCidrs: [203.0.113.0/24] # the addresses that you and your CI connect from
