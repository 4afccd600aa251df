name: load-balancer
description: Load balancers for control-plane nodes that you create with other tools
runtime: nodejs
main: index.ts
