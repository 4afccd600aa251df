# Copy this file to Pulumi.<stack>.yaml and edit the values. The provider reads its login from the environment:
#   PROXMOX_VE_ENDPOINT and PROXMOX_VE_API_TOKEN
#   PROXMOX_VE_SSH_USERNAME and PROXMOX_VE_SSH_AGENT=true, to upload snippets
#   PROXMOX_VE_INSECURE=true, only if the host still has its self-signed certificate
config:
  # On each host, the datastore "local" needs the content types "Snippets" and "Import".
  proxmox:hosts: [pve-1, pve-2, pve-3]
  # An uncompressed image, which must exist on every host.
  proxmox:image: local:import/debian-13-genericcloud-amd64.qcow2
