name: hetzner
description: A cluster and its servers on Hetzner Cloud
runtime: nodejs
main: index.ts
