# yaml-language-server: $schema=schema.json
# A dual-stack cluster with IPv4 as the primary IP family, and NGINX as the load balancer.
config:
  kubeadm-ha:machines:
    source: lab
    subnet: 10.89.45.0/24,fd00:10:89:45::/64
    controlPlanes:
      - { name: cp-1, address: 10.89.45.11, secondAddress: "fd00:10:89:45::11" }
      - { name: cp-2, address: 10.89.45.12, secondAddress: "fd00:10:89:45::12" }
      - { name: cp-3, address: 10.89.45.13, secondAddress: "fd00:10:89:45::13" }
    loadBalancers:
      - { name: lb-1, address: 10.89.45.10, secondAddress: "fd00:10:89:45::10" }
    workerPools:
      - name: general
        labels: { node-role.kubernetes.io/worker: "" }
        machines:
          - { name: worker-1, address: 10.89.45.31, secondAddress: "fd00:10:89:45::31" }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    networkPolicy: true
    podCidr: 10.244.0.0/16,fd00:10:244::/56
    serviceCidr: 10.96.0.0/12,fd00:10:96::/112
    loadBalancer: { kind: nginx }
    # Back up each etcd member every six hours. `make backup` takes a backup on demand.
    backup: {}
    # Allow the lab cluster to be destroyed.
    protect: false
