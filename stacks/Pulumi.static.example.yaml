# yaml-language-server: $schema=schema.json
# A cluster on existing machines. Copy this file to stacks/Pulumi.<stack>.yaml, edit the values, then run:
#   pulumi stack init <stack>
#   pulumi config set --secret sshPrivateKey < ~/.ssh/cluster-key
#   pulumi preview
config:
  kubeadm-ha:machines:
    source: static
    ssh:
      user: admin # a user other than root needs passwordless sudo
    controlPlanes:
      # To get hostKey, run 'cat /etc/ssh/ssh_host_ed25519_key.pub' on the machine.
      # If `address` is a public address behind NAT, add `privateAddress` to every machine. See docs/networking.md.
      - name: cp-1
        address: 192.0.2.11
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF
      - name: cp-2
        address: 192.0.2.12
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi
      - name: cp-3
        address: 192.0.2.13
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINKvDan44exx7hcKEVizc3g+F0fdF7lvlgbUdy0muCYJ
    loadBalancers:
      - name: lb-1
        address: 192.0.2.10
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ5hOtsjYRVwPUqgjF5of6uwDVl0p00YS2245p80VWbl
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    # Enforce NetworkPolicy with kube-router.
    networkPolicy: true
    extraSans: [api.example.com]
    install:
      mode: packages # uses apt or dnf; see docs/hosts.md for the modes bundle and preinstalled
      containerd: docker # the containerd package of Debian 12 and 13 is too old for this Kubernetes version
