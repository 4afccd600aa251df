# Copy this file to Pulumi.<stack>.yaml, edit the values, then run:
#   pulumi config set --secret sshPrivateKey < ~/.ssh/cluster-key
config:
  kubeadm-hosts:kubernetesVersion: 1.37.3
  kubeadm-hosts:user: admin # a user other than root needs passwordless sudo
  kubeadm-hosts:controlPlanes:
    # To get hostKey, run 'cat /etc/ssh/ssh_host_ed25519_key.pub' on the machine.
    - { name: cp-1, address: 192.0.2.11, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF }
  kubeadm-hosts:workers:
    - { name: node-1, address: 192.0.2.31, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi }
