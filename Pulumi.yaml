name: kubeadm-ha
description: A highly available Kubernetes control plane with kubeadm, from machines to kubeconfig
runtime:
  name: nodejs
  options:
    typescript: false
main: tools/build/start.js
stackConfigDir: stacks
