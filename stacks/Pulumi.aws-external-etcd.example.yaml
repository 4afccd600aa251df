# yaml-language-server: $schema=schema.json
# Five control-plane nodes and five external etcd members on Graviton instances, behind an internet-facing load
# balancer. The cluster tolerates the loss of any one zone.
#   cp stacks/Pulumi.aws-external-etcd.example.yaml stacks/Pulumi.prod.yaml    # then edit the copy
#   pulumi stack init prod && pulumi preview
config:
  aws:region: eu-central-1
  kubeadm-ha:machines:
    source: aws
    zones: [eu-central-1a, eu-central-1b, eu-central-1c]
    image: ubuntu-24.04
    network:
      cidr: 10.20.0.0/16
      nat: per-zone
    instanceTypes:
      controlPlane: m7g.xlarge
      etcd: m7g.large
      worker: m7g.large
      bastion: t4g.micro
    etcdVolume: { size: 40, iops: 6000, throughput: 250 }
    networkLoadBalancer:
      scheme: internet-facing
    apiCidrs: [203.0.113.0/24]
    bastion:
      allowedCidrs: [203.0.113.0/24]
    controlPlanes:
      - { name: cp-1 }
      - { name: cp-2 }
      - { name: cp-3 }
      - { name: cp-4 }
      - { name: cp-5 }
    etcd:
      - { name: etcd-1 }
      - { name: etcd-2 }
      - { name: etcd-3 }
      - { name: etcd-4 }
      - { name: etcd-5 }
    workerPools:
      - name: general
        machines:
          - { name: general-1 }
          - { name: general-2 }
          - { name: general-3 }
    tags: { team: platform }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    # Enforce NetworkPolicy with kube-router.
    networkPolicy: true
    cloudProvider: external # install examples/aws-cloud-controller after the cluster is created
    install:
      mode: packages
      containerd: docker # installs containerd 2, which Kubernetes 1.38 requires; see docs/hosts.md
      # You can use a later etcd release. Take the checksum from its SHA256SUMS file.
      etcdArchive: https://github.com/etcd-io/etcd/releases/download/v3.6.11/etcd-v3.6.11-linux-arm64.tar.gz
      etcdArchiveSha256: 5302f1a6157c34eb0568c75fba9d06da98353576df04399f08645bef634acd2d
