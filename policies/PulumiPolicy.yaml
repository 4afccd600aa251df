description: High availability and security policies for kubeadm-ha clusters
runtime:
  name: nodejs
  options:
    typescript: false
