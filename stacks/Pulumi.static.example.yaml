# yaml-language-server: $schema=schema.json
# Machines that are there already. Copy to stacks/Pulumi.<stack>.yaml, put your own values in, then:
#   pulumi stack init <stack>
#   pulumi config set --secret sshPrivateKey < ~/.ssh/id_ed25519
#   pulumi preview
config:
  kubeadm-ha:machines:
    source: static
    ssh:
      user: admin # with sudo that asks for no password; root needs none
    controlPlanes:
      # hostKey: cat /etc/ssh/ssh_host_ed25519_key.pub, on the machine itself
      # If a cloud translates `address`, add `privateAddress` to every machine: docs/own-machines.md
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
    kubernetesVersion: 1.37.2
    extraSans: [api.example.com]
    install:
      mode: packages # with apt or dnf; bundle and preinstalled are in docs/hosts.md
      containerd: docker # the containerd of Debian 12 and 13 is too old for this Kubernetes
