# yaml-language-server: $schema=schema.json
# Three control-plane nodes with stacked etcd and two workers, across three zones, behind a Network Load Balancer.
# See docs/aws.md for details.
#   cp stacks/Pulumi.aws.example.yaml stacks/Pulumi.aws.yaml    # then edit the copy
#   pulumi stack init aws && pulumi preview
config:
  aws:region: eu-central-1
  kubeadm-ha:machines:
    source: aws
    zones: [eu-central-1a, eu-central-1b, eu-central-1c]
    image: ubuntu-24.04
    networkLoadBalancer:
      scheme: internal
    bastion:
      allowedCidrs: [203.0.113.0/24] # the addresses that you and your CI connect from
    controlPlanes:
      - { name: cp-1 }
      - { name: cp-2 }
      - { name: cp-3 }
    workerPools:
      - name: general
        machines:
          - { name: general-1 }
          - { name: general-2 }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    # Enforce NetworkPolicy with kube-router.
    networkPolicy: true
    install:
      mode: packages
      containerd: docker # installs containerd 2, which Kubernetes 1.38 requires; see docs/hosts.md
