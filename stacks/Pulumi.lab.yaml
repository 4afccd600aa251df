# yaml-language-server: $schema=schema.json
config:
  kubeadm-ha:machines:
    source: lab
    subnet: 10.89.40.0/24
    controlPlanes:
      - { name: cp-1, address: 10.89.40.11 }
      - { name: cp-2, address: 10.89.40.12 }
      - { name: cp-3, address: 10.89.40.13 }
    loadBalancers:
      - { name: lb-1, address: 10.89.40.10 }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    # Enforce NetworkPolicy with kube-router.
    networkPolicy: true
    # Back up each etcd member every six hours. `make backup` takes a backup on demand.
    backup: {}
    # Allow the lab cluster to be destroyed.
    protect: false
