name: application
description: An application on a cluster that a different stack created
runtime: nodejs
main: index.ts
