# Copy this file to Pulumi.<stack>.yaml and edit the values. Then set the API token:
#   pulumi config set --secret hcloud:token
# Give each cluster its own Hetzner project, because server names and label selectors apply to the whole project.
config:
  hetzner:image: debian-13 # or the ID of your snapshot
  hetzner:sshKey: admin # the name of an SSH key in your Hetzner project
  # The addresses from which you and your CI may use SSH. They do not restrict the Kubernetes API, which the load
  # balancer serves to the whole internet. network.ts shows how to make it private.
  hetzner:allowedCidrs: [203.0.113.0/24]
