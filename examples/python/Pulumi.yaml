# Beside this file:
#   npm install -g kubeadm-ha
#   pulumi install
#   pulumi package add "$(command -v pulumi-resource-kubeadm-ha)"
name: python
description: A cluster of a program in Python
runtime:
  name: python
  options:
    virtualenv: venv
