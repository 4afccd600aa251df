# kubeadm-ha is not published on npm. Build its tarball as described in docs/integrations.md, then run in this folder:
#   npm install -g /path/to/kubeadm-ha-<version>.tgz
#   pulumi install
#   pulumi package add "$(command -v pulumi-resource-kubeadm-ha)"
name: python
description: A cluster defined in Python
runtime:
  name: python
  options:
    virtualenv: venv
