# yaml-language-server: $schema=schema.json
# Like the lab stack, but with a worker, and with CAs that kubeadm creates. Their keys stay on the control-plane nodes.
config:
  kubeadm-ha:machines:
    source: lab
    subnet: 10.89.42.0/24
    controlPlanes:
      - { name: cp-1, address: 10.89.42.11 }
      - { name: cp-2, address: 10.89.42.12 }
      - { name: cp-3, address: 10.89.42.13 }
    loadBalancers:
      - { name: lb-1, address: 10.89.42.10 }
    workerPools:
      - name: general
        labels: { node-role.kubernetes.io/worker: "" }
        machines:
          - { name: worker-1, address: 10.89.42.21 }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    networkPolicy: true
    certificates:
      mode: kubeadm
    # Back up each etcd member every six hours. `make backup` takes a backup on demand.
    backup: {}
    # Allow the lab cluster to be destroyed.
    protect: false
