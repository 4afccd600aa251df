name: pki
description: Certificate authorities and a kubeconfig for a cluster that you create with other tools
runtime: nodejs
main: index.ts
