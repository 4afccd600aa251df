# Cilium without kube-proxy. Add these keys to kubeadm-ha:cluster, or pass this file to `kubeadm-ha init --settings`.
# Allow UDP 8472 and TCP 4240 between all nodes. The chart values are for IPv4 only.
kubeProxy: { enabled: false }
addons:
  - { name: cilium, file: cilium.yaml, cni: true }
