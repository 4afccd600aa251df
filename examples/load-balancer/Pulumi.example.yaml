# Copy this file to Pulumi.<stack>.yaml, edit the values, then run:
#   pulumi config set --secret sshPrivateKey < ~/.ssh/cluster-key
#   pulumi config set caCertificate < ca.crt    # /etc/kubernetes/pki/ca.crt from any control-plane node
config:
  load-balancer:machines:
    # To get hostKey, run 'cat /etc/ssh/ssh_host_ed25519_key.pub' on the machine.
    - { name: lb-1, address: 192.0.2.8, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF }
    - { name: lb-2, address: 192.0.2.9, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi }
  load-balancer:virtualAddress: 192.0.2.10
  load-balancer:controlPlanes:
    - { name: cp-1, address: 192.0.2.11 }
    - { name: cp-2, address: 192.0.2.12 }
    - { name: cp-3, address: 192.0.2.13 }
