# yaml-language-server: $schema=schema.json
config:
  kubeadm-ha:machines:
    source: lab
    subnet: 10.89.41.0/24
    controlPlanes:
      - { name: cp-1, address: 10.89.41.11 }
      - { name: cp-2, address: 10.89.41.12 }
      - { name: cp-3, address: 10.89.41.13 }
    etcd:
      - { name: etcd-1, address: 10.89.41.21 }
      - { name: etcd-2, address: 10.89.41.22 }
      - { name: etcd-3, address: 10.89.41.23 }
    loadBalancers:
      - { name: lb-1, address: 10.89.41.8 }
      - { name: lb-2, address: 10.89.41.9 }
    workerPools:
      - name: general
        labels: { node-role.kubernetes.io/worker: "" }
        machines:
          - { name: worker-1, address: 10.89.41.31 }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    networkPolicy: true
    loadBalancer: { virtualAddress: 10.89.41.10 }
    # Back up each etcd member every six hours. `make backup` takes a backup on demand.
    backup: {}
    # Allow the lab cluster to be destroyed.
    protect: false
