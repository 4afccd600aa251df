# Copy this file to Pulumi.<stack>.yaml and edit the values. The provider reads its login from the environment:
# PROXMOX_VE_ENDPOINT, PROXMOX_VE_API_TOKEN and, to upload snippets, PROXMOX_VE_SSH_USERNAME and PROXMOX_VE_SSH_AGENT.
config:
  proxmox:hosts: [pve-1, pve-2, pve-3] # each needs the content type "Snippets" on the datastore "local"
  proxmox:image: local:import/debian-13-genericcloud-amd64.qcow2 # must exist on every host
