# Creates three control-plane nodes and a load balancer with Pulumi YAML.
# kubeadm-ha is not published on npm. Build its tarball as described in docs/integrations.md, then run in this folder:
#   npm install /path/to/kubeadm-ha-<version>.tgz
#   pulumi stack init prod
#   pulumi config set --secret sshPrivateKey < ~/.ssh/cluster-key
#   pulumi up
name: kubeadm-ha-yaml
runtime: yaml
plugins:
  providers:
    - name: kubeadm-ha
      path: node_modules/kubeadm-ha/dist/plugin
config:
  sshPrivateKey:
    type: string
    secret: true
variables:
  # The host keys. To get one, run 'cat /etc/ssh/ssh_host_ed25519_key.pub' on the machine.
  cp-1: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBIftmr+6+OK4i4lQ387cJNE5aG64crLTSyctD+1LkRF
  cp-2: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFqitD6NfWgc8Aq/t6jilyC8w5+3FBBxVJrY5wBAOQOi
  cp-3: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINKvDan44exx7hcKEVizc3g+F0fdF7lvlgbUdy0muCYJ
  lb-1: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ5hOtsjYRVwPUqgjF5of6uwDVl0p00YS2245p80VWbl
resources:
  prod:
    type: kubeadm-ha:index:KubeadmCluster
    properties:
      kubernetesVersion: 1.37.3
      networkPolicy: true
      controlPlanes:
        - { name: cp-1, address: 192.0.2.11, ssh: { privateKey: "${sshPrivateKey}", hostKey: "${cp-1}" } }
        - { name: cp-2, address: 192.0.2.12, ssh: { privateKey: "${sshPrivateKey}", hostKey: "${cp-2}" } }
        - { name: cp-3, address: 192.0.2.13, ssh: { privateKey: "${sshPrivateKey}", hostKey: "${cp-3}" } }
      loadBalancers:
        - { name: lb-1, address: 192.0.2.10, ssh: { privateKey: "${sshPrivateKey}", hostKey: "${lb-1}" } }
      install:
        mode: packages
        containerd: docker
outputs:
  endpoint: ${prod.endpoint}
  caCertificate: ${prod.caCertificate}
  kubeconfig: ${prod.kubeconfig}
