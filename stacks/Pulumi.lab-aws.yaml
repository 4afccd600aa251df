# yaml-language-server: $schema=schema.json
# Pulumi.aws.example.yaml on an emulated AWS. See docs/reference/testing.md.
config:
  lab:aws: { registrationDelay: 0, propagationDelay: 0 }
  aws:region: eu-central-1
  kubeadm-ha:machines:
    source: aws
    zones: [eu-central-1a, eu-central-1b, eu-central-1c]
    image: ubuntu-24.04
    networkLoadBalancer:
      scheme: internal
    apiCidrs: [203.0.113.0/24] # the lab's client has a route to the VPC, as it would with a VPN
    bastion:
      allowedCidrs: [203.0.113.0/24]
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
    networkPolicy: true
    protect: false
