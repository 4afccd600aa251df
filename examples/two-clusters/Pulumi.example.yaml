# Copy this file to Pulumi.<stack>.yaml, edit the values, then run:
#   pulumi config set --secret sshPrivateKey < ~/.ssh/cluster-key
config:
  two-clusters:kubernetesVersion: 1.37.3
  two-clusters:blue:
    controlPlanes:
      # To get hostKey, run 'cat /etc/ssh/ssh_host_ed25519_key.pub' on the machine.
      - { name: cp-1, address: 192.0.2.11, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF }
      - { name: cp-2, address: 192.0.2.12, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi }
      - { name: cp-3, address: 192.0.2.13, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINKvDan44exx7hcKEVizc3g+F0fdF7lvlgbUdy0muCYJ }
    loadBalancers:
      - { name: lb-1, address: 192.0.2.10, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ9lTDKQykyMeN23Nc9HUEcjga+YXUw5wZsVI/2Zxzx5 }
  two-clusters:green:
    controlPlanes:
      - { name: cp-1, address: 192.0.2.21, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF }
      - { name: cp-2, address: 192.0.2.22, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi }
      - { name: cp-3, address: 192.0.2.23, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINKvDan44exx7hcKEVizc3g+F0fdF7lvlgbUdy0muCYJ }
    loadBalancers:
      - { name: lb-1, address: 192.0.2.20, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ9lTDKQykyMeN23Nc9HUEcjga+YXUw5wZsVI/2Zxzx5 }
