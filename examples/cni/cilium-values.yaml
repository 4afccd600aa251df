# Values for Cilium's Helm chart. docs/networking.md has the procedure.
kubeProxyReplacement: true
# The cluster's endpoint. Without kube-proxy, Cilium cannot reach the API through the Service `kubernetes`.
k8sServiceHost: 192.0.2.10
k8sServicePort: 6443
# Use the cluster's podCidr. Cilium's own default, 10.0.0.0/8, overlaps the Service CIDR and many host networks.
ipam: { mode: kubernetes }
# Send a pod's DNS queries to CoreDNS on its own node. By default, Cilium ignores a Service's trafficDistribution.
loadBalancer: { serviceTopology: true }
# Restart the pods when a value changes. By default, only the ConfigMap changes, and the running pods ignore it.
rollOutCiliumPods: true
operator: { rollOutPods: true }
envoy: { rollOutPods: true }
# Create Hubble's certificates in the cluster. By default, Helm would write new private keys into each rendered file.
hubble: { tls: { auto: { method: cronJob } } }
# The Job that creates those certificates must also run if all nodes are tainted.
certgen: { tolerations: [{ operator: Exists }] }
