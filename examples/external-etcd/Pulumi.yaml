name: external-etcd
description: An external etcd cluster for a Kubernetes cluster that you create with other tools
runtime: nodejs
main: index.ts
