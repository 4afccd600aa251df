name: aws-cloud-controller
description: The AWS cloud controller manager and the EBS CSI driver for a kubeadm-ha cluster
runtime:
  name: nodejs
  options:
    typescript: true
main: index.ts
