name: proxmox
description: A cluster and its VMs on Proxmox VE
runtime: nodejs
main: index.ts
