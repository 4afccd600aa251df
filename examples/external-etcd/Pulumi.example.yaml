# Copy this file to Pulumi.<stack>.yaml, edit the values, then run:
#   pulumi config set --secret sshPrivateKey < ~/.ssh/cluster-key
config:
  external-etcd:machines:
    # To get hostKey, run 'cat /etc/ssh/ssh_host_ed25519_key.pub' on the machine.
    - { name: etcd-1, address: 192.0.2.21, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF }
    - { name: etcd-2, address: 192.0.2.22, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi }
    - { name: etcd-3, address: 192.0.2.23, hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINKvDan44exx7hcKEVizc3g+F0fdF7lvlgbUdy0muCYJ }
  external-etcd:etcdArchive: https://mirror.example.com/etcd-v3.6.18-linux-amd64.tar.gz
  # Take the checksum from the release's SHA256SUMS file.
  external-etcd:etcdArchiveSha256: "0000000000000000000000000000000000000000000000000000000000000000"
