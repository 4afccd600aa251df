# Add these add-ons to kubeadm-ha:cluster, and change the address range. README.md has the procedure.
addons:
  - name: metrics-server
    namespace: kube-system
    file: metrics-server.yaml

  - name: metallb
    url: https://raw.githubusercontent.com/metallb/metallb/v0.16.1/config/manifests/metallb-native.yaml
    sha256: bf25feebb7582ca7df845efd52ffbc2960d6cbf4cfc972f47fded9f788b67f0b
  # This is a separate add-on, because MetalLB's webhook must be running.
  - name: metallb-addresses
    namespace: metallb-system
    manifest: |
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: { name: default }
      spec:
        addresses: [192.0.2.200-192.0.2.219]
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: { name: default }

  - name: local-path
    url: https://raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.37/deploy/local-path-storage.yaml
    sha256: 9781b39c24f3f651bd6d6e41b561e04e4904bbdb6d4f8c7a6009df3a702dcd65
  # This add-on adds a label and an annotation to two of upstream's objects. The provisioner's helper pods mount a host
  # path, which the Pod Security level `baseline` forbids.
  - name: local-path-settings
    manifest: |
      apiVersion: v1
      kind: Namespace
      metadata:
        name: local-path-storage
        labels: { pod-security.kubernetes.io/enforce: privileged }
      ---
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata:
        name: local-path
        annotations: { storageclass.kubernetes.io/is-default-class: "true" }

  - name: gateway-api
    url: https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.5.1/standard-install.yaml
    sha256: 751002b3b91a87f7ae3bd2517c79a47a8d7ed6702901808a1cf9bd97d284f9b8
  - name: traefik
    namespace: traefik
    file: traefik.yaml
