# Calico with VXLAN, for IPv4 only. Add these keys to kubeadm-ha:cluster, or pass this file to
# `kubeadm-ha init --settings`.
# Allow UDP 4789 between all nodes. Calico reads podCidr from the kubeadm-config ConfigMap.
kubeProxy: { mode: iptables }
addons:
  # Calico's pods load this ConfigMap as environment variables. Set the host to the cluster's endpoint. The detection
  # method keeps Calico from choosing the virtual IP or a public address for a node.
  - name: calico-settings
    manifest: |
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: kubernetes-services-endpoint, namespace: kube-system }
      data:
        KUBERNETES_SERVICE_HOST: 192.0.2.10
        KUBERNETES_SERVICE_PORT: "6443"
        IP_AUTODETECTION_METHOD: kubernetes-internal-ip
  - name: calico
    url: https://raw.githubusercontent.com/projectcalico/calico/v3.32.1/manifests/calico-vxlan.yaml
    sha256: c2ab4f9a4ecde01d66e6f040d6745cd7f174d5ded573164c809ffb9f40a9d566
    cni: true
