# Copy this file to Pulumi.<stack>.yaml, edit the values, then run:
#   pulumi config set --secret sshPrivateKey < ~/.ssh/cluster-key
config:
  python:controlPlanes:
    # To get hostKey, run 'cat /etc/ssh/ssh_host_ed25519_key.pub' on the machine.
    - name: cp-1
      address: 192.0.2.11
      hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF
    - name: cp-2
      address: 192.0.2.12
      hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi
    - name: cp-3
      address: 192.0.2.13
      hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINKvDan44exx7hcKEVizc3g+F0fdF7lvlgbUdy0muCYJ
  python:loadBalancers:
    - name: lb-1
      address: 192.0.2.10
      hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ5hOtsjYRVwPUqgjF5of6uwDVl0p00YS2245p80VWbl
