# shellcheck shell=bash disable=SC2034
# The versions that the lab pins. Versions that depend on the Kubernetes release come from the product's releases.json,
# and the other versions in a bundle from its contents.txt.
# Changing a version changes the cache key of the artifacts that use it. Sourced.

RELEASES=$ROOT/components/kubeadm/versions/releases.json
# kubeadm's default images for the minor version after the supported ones, which the suite `next-minor` runs.
NEXT_RELEASE=$LAB/next-release.json
CONTENTS=$ROOT/cli/bundle/contents.txt

# release KEY: prints the value of KEY for the selected Kubernetes minor version. Relies on one key per line in
# releases.json.
release() {
  sed -n "/\"${KUBERNETES%.*}\": {/,/}/s/^ *\"$1\": \"\(.*\)\",\{0,1\}$/\1/p" "$RELEASES" "$NEXT_RELEASE"
}

# Use $KUBERNETES if it is set, otherwise the stack's version. Fall back to a default if neither file lists
# that minor version.
KUBERNETES=${KUBERNETES:-$(stack_kubernetes)}
[[ -n $(release pause) ]] || KUBERNETES=1.37.3
# The version of the Go module. Some Go proxies serve only the release candidate of 1.38.0. Its build reports 1.38.0,
# because kubeadm-ha refuses pre-releases.
KUBERNETES_MODULE=${KUBERNETES/%1.38.0/1.38.0-rc.0}
ETCD_IMAGE=$(release etcd) # the etcd version, followed by upstream's image revision
ETCD=${ETCD_IMAGE%-*}
COREDNS=$(release coredns)
PAUSE=$(release pause)
CONTAINERD=$(awk '$1 == "release" && $2 == "containerd" { print $3 }' "$CONTENTS")
CNI_PLUGINS=$(awk '$1 == "release" && $2 == "cni" { print $3 }' "$CONTENTS")
FLANNEL=$(release flannel)
FLANNEL_PLUGIN=$(release flannelPlugin)
KUBE_ROUTER=$(release kubeRouter)
CNI_FLANNEL=0.9.1 # substitute for FLANNEL_PLUGIN: the last containernetworking/plugins release that includes flannel

PULUMI=3.281.0
PULUMI_LOWEST=3.200.0
PULUMI_SDK_LOWEST=3.248.0
PULUMI_NODEJS=3.68.0 # the last SDK module that contains the Node language host; it also works with newer SDKs
PULUMI_YAML=1.25.0   # Pulumi's YAML language host
PULUMI_COMMAND=1.2.1
PULUMI_TLS=5.6.1

SHFMT=3.15.0
