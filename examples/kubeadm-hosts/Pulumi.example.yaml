# Copy to Pulumi.<stack>.yaml and put your own values in; then:
#   pulumi config set --secret sshPrivateKey < ~/.ssh/id_ed25519
config:
  kubeadm-hosts:kubernetesVersion: 1.37.2
  kubeadm-hosts:user: admin # with sudo that asks for no password; root needs none
  kubeadm-hosts:controlPlanes:
    # hostKey: cat /etc/ssh/ssh_host_ed25519_key.pub, on the machine itself
    - { name: cp-1, address: 192.0.2.11, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF }
  kubeadm-hosts:workers:
    - { name: node-1, address: 192.0.2.31, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi }
