name: kubeadm-ha
description: Create and operate highly available Kubernetes clusters with kubeadm
runtime:
  name: nodejs
  options:
    typescript: false
main: tools/build/start.js
stackConfigDir: stacks
