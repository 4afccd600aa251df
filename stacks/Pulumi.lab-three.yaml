# yaml-language-server: $schema=schema.json
# Only three machines. Each runs the control plane, a load balancer and workloads. See docs/networking.md.
config:
  kubeadm-ha:machines:
    source: lab
    subnet: 10.89.46.0/24
    controlPlanes:
      - { name: cp-1, address: 10.89.46.11 }
      - { name: cp-2, address: 10.89.46.12 }
      - { name: cp-3, address: 10.89.46.13 }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    networkPolicy: true
    loadBalancer: { virtualAddress: 10.89.46.10 }
    schedulable: true
    # Back up each etcd member every six hours. `make backup` takes a backup on demand.
    backup: {}
    # Allow the lab cluster to be destroyed.
    protect: false
