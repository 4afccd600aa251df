#!/usr/bin/env bash
# Updates kubeadm's add-ons, kube-proxy and CoreDNS. An add-on that the user has deleted, such as kube-proxy when Cilium
# replaces it, is not reinstalled. Sourced, never run.
load shell/kube/api shell/kube/node shell/kube/applied-config shell/kube/dns shell/kube/daemonset shell/kube/explain

# A file with one "NAME IMAGE" line for each installed add-on (kube-proxy and CoreDNS).
ADDONS=$INPUT/addons

addons_read() {
  kube_query -n kube-system get daemonset/kube-proxy deployment/coredns "daemonset/$DNS_DAEMONSET" --ignore-not-found \
    -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.template.spec.containers[0].image}{"\n"}{end}' >"$ADDONS"
}

# addons_image NAME: prints the add-on's image, or nothing if the add-on is not installed.
addons_image() {
  sed -n "s/^$1 //p" "$ADDONS"
}

# Succeeds if the installed add-ons match the configured Kubernetes version.
addons_are_current() {
  addons_read
  addons_proxy_is_current && addons_dns_is_current && addons_dns_copy_is_current
}

addons_dns_copy_is_current() {
  local image
  image=$(addons_image "$DNS_DAEMONSET")
  [ -z "$image" ] || [ "$image" = "$(addons_image coredns)" ]
}

addons_proxy_is_current() {
  local image
  image=$(addons_image kube-proxy)
  [ -z "$image" ] || [ "${image##*:v}" = "$(node_version)" ]
}

# Succeeds if CoreDNS needs no upgrade: it is not installed, or is at least as new as the version that kubeadm installs.
# Also succeeds if the user ignores the preflight errors CoreDNSMigration or CoreDNSUnsupportedPlugins, because kubeadm
# may then be unable to migrate the Corefile.
addons_dns_is_current() {
  local image wanted
  image=$(addons_image coredns)
  wanted=$(kubeadm config images list --config "$INPUT/kubeadm.yaml" 2>/dev/null | grep '/coredns:')
  [ -z "$image" ] || ! is_older "${image##*:v}" "${wanted##*:v}" ||
    grep -qiE '^ *- (CoreDNSMigration|CoreDNSUnsupportedPlugins)$' "$INPUT/kubeadm.yaml"
}

# Applies the kube-proxy configuration, and upgrades kube-proxy and CoreDNS.
addons_publish() {
  addons_read
  [ -z "$(addons_image kube-proxy)" ] || addons_publish_proxy
  [ -z "$(addons_image coredns)" ] || addons_publish_dns
}

addons_publish_dns() {
  local replicas available
  replicas=$(dns_former_replicas)
  [ -n "$replicas" ] || dns_guard_replicas
  addons_dns_is_current || {
    available=$(dns_available)
    addons_phase coredns
    dns_await_replicas "$available"
  }
  [ -n "$replicas" ] || return 0
  daemonset_record_broken kube-system "$DNS_DAEMONSET"
  # kubeadm updates only the Deployment, and removes trafficDistribution from the Service.
  dns_install "$replicas"
  # Do not wait if no upgrade was due, because a node without a pod network would then block a change of settings.
  if addons_dns_is_current && addons_dns_copy_is_current; then return 0; fi
  CAUSE="explain_pods kube-system -l k8s-app=kube-dns" \
    addons_await 300 "the CoreDNS rollout to finish" kube-system "$DNS_DAEMONSET"
}

# addons_disables_proxy FILE: succeeds if the ClusterConfiguration in FILE disables kube-proxy.
addons_disables_proxy() {
  [[ $(<"$1") == *$'\nproxy:\n  disabled: true'* ]]
}

# Removes or reinstalls kube-proxy if kubeProxy.enabled has changed. Call it before the new configuration is uploaded.
addons_switch_proxy() {
  if addons_disables_proxy "$INPUT/kubeadm.yaml"; then
    addons_read
    [ -n "$(addons_image kube-proxy)" ] || return 0
    kube_retry -n kube-system delete configmap/kube-proxy daemonset/kube-proxy --ignore-not-found
    warn "kube-proxy was removed, but its forwarding rules stay until each node reboots; run 'kubeadm-ha reboot'"
  # In a newly adopted cluster, the first line is empty, and it was the user who disabled kube-proxy.
  elif addons_disables_proxy "$APPLIED" && [ -n "$(head -n 1 "$APPLIED")" ]; then
    addons_phase kube-proxy
  fi
}

# Updates kube-proxy, which reads its configuration only at startup. A new version restarts all pods anyway. If the
# version is unchanged, restarts the pods if the ConfigMap is newer than the oldest pod. This also applies a change that
# an interrupted run made.
addons_publish_proxy() {
  local same="" settings
  ! addons_proxy_is_current || same=yes
  daemonset_record_broken kube-system kube-proxy
  addons_phase kube-proxy
  if [ -n "$same" ]; then
    settings=$(addons_settings)
    [[ $settings > $(addons_proxy_began) ]] || return 0
    kube_retry -n kube-system rollout restart daemonset/kube-proxy
  fi
  CAUSE="explain_pods kube-system -l k8s-app=kube-proxy" \
    addons_await 300 "kube-proxy to run on every node" kube-system kube-proxy
}

# Like daemonset_await, for the cluster's own DaemonSets. More than 10 updated pods show that the new version works.
# Nodes that are not Ready are skipped too, because the cluster may have no CNI yet.
addons_await() {
  DAEMONSET_EXCUSED='Unknown|False' DAEMONSET_ENOUGH=10 daemonset_await "$@"
}

addons_phase() {
  logged rollout kubeadm init phase addon "$1" --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not update $1" "" "see $LOGS/rollout.log on $(hostname)"
}

# addons_settings: prints the time of the last change to the kube-proxy ConfigMap.
addons_settings() {
  kube_query -n kube-system get configmap kube-proxy \
    -o 'go-template={{range .metadata.managedFields}}{{.time}}{{"\n"}}{{end}}' | sort | tail -n 1
}

# addons_proxy_began: prints the start time of the oldest kube-proxy pod.
addons_proxy_began() {
  kube_query -n kube-system get pods -l k8s-app=kube-proxy \
    -o 'go-template={{range .items}}{{with .status.startTime}}{{.}}{{"\n"}}{{end}}{{end}}' | sort | head -n 1
}
