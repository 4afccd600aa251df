# Copy this file to Pulumi.<stack>.yaml and edit the values.
config:
  application:clusterStack: organization/kubeadm-ha/prod # the cluster's stack, which must export kubeconfig
  application:image: docker.io/library/nginx:1.29
