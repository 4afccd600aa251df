name: aws-cluster
description: A cluster and its machines on AWS
runtime: nodejs
main: index.ts
