# yaml-language-server: $schema=schema.json
# Like the lab stack, but with NGINX, whose health checks are weaker than HAProxy's. See docs/networking.md.
config:
  kubeadm-ha:machines:
    source: lab
    subnet: 10.89.43.0/24
    controlPlanes:
      - { name: cp-1, address: 10.89.43.11 }
      - { name: cp-2, address: 10.89.43.12 }
      - { name: cp-3, address: 10.89.43.13 }
    loadBalancers:
      - { name: lb-1, address: 10.89.43.10 }
  kubeadm-ha:cluster:
    kubernetesVersion: 1.37.3
    networkPolicy: true
    loadBalancer: { kind: nginx }
    # Back up each etcd member every six hours. `make backup` takes a backup on demand.
    backup: {}
    # Allow the lab cluster to be destroyed.
    protect: false
