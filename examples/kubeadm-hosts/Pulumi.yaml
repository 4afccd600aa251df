name: kubeadm-hosts
description: Machines prepared for kubeadm, without a cluster
runtime: nodejs
main: index.ts
