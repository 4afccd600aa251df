# yaml-language-server: $schema=schema.json
# An IPv6-only cluster: machines, pods and Services have no IPv4 addresses.
config:
  kubeadm-ha:machines:
    source: lab
    subnet: fd00:10:89:44::/64
    controlPlanes:
      - { name: cp-1, address: "fd00:10:89:44::11" }
      - { name: cp-2, address: "fd00:10:89:44::12" }
      - { name: cp-3, address: "fd00:10:89:44::13" }
    loadBalancers:
      - { name: lb-1, address: "fd00:10:89:44::8" }
      - { name: lb-2, address: "fd00:10:89:44::9" }
    workerPools:
      - name: general
        labels: { node-role.kubernetes.io/worker: "" }
        machines:
          - { name: worker-1, address: "fd00:10:89:44::31" }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    networkPolicy: true
    podCidr: fd00:10:244::/56
    serviceCidr: fd00:10:96::/112
    loadBalancer: { virtualAddress: "fd00:10:89:44::10" }
    # Back up each etcd member every six hours. `make backup` takes a backup on demand.
    backup: {}
    # Allow the lab cluster to be destroyed.
    protect: false
