#!/usr/bin/env bash
# The checks that run before a Kubernetes upgrade changes any node. Sourced, never run.
load shell/kube/applied-config shell/etcd/client shell/etcd/lost shell/software/install shell/backup/schedule
load rollout/upgrade rollout/upgrade-etcd rollout/space shell/host/rollback shell/kube/api shell/kube/node
load shell/membership/allowlist

# upgrade_refuse RUNNING: fails if the configured version is older than RUNNING or skips a minor version. See
# https://kubernetes.io/releases/version-skew-policy/
upgrade_refuse() {
  local running=$1 wanted
  wanted=$(node_version)
  ! is_older "$wanted" "$running" ||
    fail "the cluster runs Kubernetes $running, but $wanted is configured" \
      "$running or later: a control-plane node already runs it, and an older version may be unable to read its data" \
      "set kubernetesVersion to $running"
  [ "$(upgrade_minor "$wanted")" -le $(($(upgrade_minor "$running") + 1)) ] ||
    fail "the cluster runs Kubernetes $running, but $wanted is configured" "an upgrade by at most one minor version" \
      "set kubernetesVersion to 1.$(($(upgrade_minor "$running") + 1)).x and run 'pulumi up'; repeat this for each \
further minor version"
}

# upgrade_is_begun: succeeds if an interrupted upgrade has already changed this node. Callers then skip the upgrade
# checks: they have passed before, and the node's API server may be down until the upgrade completes.
upgrade_is_begun() {
  rollback_is_unverified || return 1
  grep -qs "^ *image: .*:v$(node_version)$" "$MANIFESTS"/kube-*.yaml ||
    { [ "$INSTALL_MODE" != preinstalled ] && [ "$(software_kubelet_version)" = "$(node_version)" ]; }
}

# upgrade_begin RUNNING NODE: checks that the cluster can be upgraded from RUNNING to the configured version, and backs
# up a stacked etcd. Call this before changing the node.
upgrade_begin() {
  local running=$1 wanted etcd
  wanted=$(node_version)
  upgrade_refuse "$running"
  begin "checking whether the cluster can be upgraded from Kubernetes $running to $wanted"
  poll 120 "every Node to be Ready before the upgrade" upgrade_nodes_ready
  upgrade_refuse_skew "$running" "$wanted"
  ! upgrade_is_minor "$running" || upgrade_refuse_containerd "$running" "$wanted"
  if [ -n "$NODE_ETCD_DATA" ]; then
    etcd=$(upgrade_etcd)
    # First remove unreachable etcd members that are no longer configured, because they cannot report their version.
    etcd_lost_remove && etcd_refuse_leap "$etcd"
  fi
  space_refuse_full
  upgrade_refuse_expiring
  upgrade_warn_apis "$wanted"
  upgrade_run_kubeadm_plan "$wanted"
  [ -z "$NODE_ETCD_DATA" ] || backup_now "$2" "$INSTALL_MODE"
}

# Succeeds if all Nodes in the node allowlist are Ready. Prints the Nodes that are not Ready.
upgrade_nodes_ready() {
  local list ready='{.status.conditions[?(@.type=="Ready")].status}'
  list=$(kube get nodes -o "jsonpath={range .items[*]}{.metadata.name} $ready{\"\\n\"}{end}") || return 1
  list=$(allowlist_only <<<"$list") || return 1
  ! grep -v ' True$' <<<"$list"
}

# upgrade_refuse_skew RUNNING WANTED: enforces the version skew policy. A kubelet may be up to three minor versions
# older than an API server. API servers may differ by one minor version.
upgrade_refuse_skew() {
  local node version behind
  kube_query get nodes -o \
    'go-template={{range .items}}{{.metadata.name}} {{urlquery .status.nodeInfo.kubeletVersion}}{{"\n"}}{{end}}' |
    sed 's/ v/ /' >"$INPUT/kubelets"
  kube_query get nodes -l node-role.kubernetes.io/control-plane -o name | sed 's|.*/||' >"$INPUT/control-planes"
  while read -r node version; do
    behind=$(($(upgrade_minor "$2") - $(upgrade_minor "$version")))
    if [ "$behind" -gt 3 ]; then
      fail "the kubelet on $node is version $version, which is too old for API servers of version $2" \
        "a kubelet that is at most three minor versions older than the API servers" \
        "upgrade that node first, or remove it from the cluster"
    elif [ "$behind" -gt 1 ] && grep -qxF "$node" "$INPUT/control-planes"; then
      fail "$node still runs $version while the cluster runs $1, so the upgrade to $2 cannot start" \
        "version $1 on every control-plane node" \
        "set kubernetesVersion to $1, run 'pulumi up', then retry the upgrade; if that changes nothing, as in a \
newly adopted cluster, install kubelet $1 on $node"
    fi
  done <"$INPUT/kubelets"
}

# upgrade_refuse_containerd RUNNING WANTED: fails if a node's containerd is too old for version WANTED. containerd 1.x
# lacks the CRI method RuntimeConfig. The kubelet's fallback is scheduled for removal in 1.38, although rc.0 still has it:
# https://github.com/kubernetes/enhancements/issues/4033
upgrade_refuse_containerd() {
  local old each='{{.metadata.name}} {{urlquery .status.nodeInfo.containerRuntimeVersion}}{{"\n"}}'
  [ "$(upgrade_minor "$2")" -ge 38 ] || return 0
  kube_query get nodes -o "go-template={{range .items}}$each{{end}}" >"$INPUT/runtimes"
  old=$(allowlist_only <"$INPUT/runtimes" | sed -nE 's/ containerd%3A%2F%2Fv?(1\.[0-9.]+).*/ (\1)/p' |
    awk 'NR <= 10 { printf "%s%s", (NR > 1 ? ", " : ""), $0 } END { if (NR > 10) printf " and %d more", NR - 10 }')
  [ -z "$old" ] || fail "containerd is too old for Kubernetes $2 on $old" "containerd 2.0 or later on every node" \
    "set kubernetesVersion to $1, upgrade containerd in a separate update (docs/upgrades.md#upgrade-containerd), then \
retry the upgrade"
}

# Fails if a certificate could expire during the upgrade. The client certificate for an external etcd is skipped,
# because the same update renews it.
upgrade_refuse_expiring() {
  local file fix
  for file in "$PKI"/*.crt "$PKI"/etcd/*.crt; do
    if [ ! -f "$file" ] || [[ $file = */apiserver-etcd-client.crt ]]; then continue; fi
    fix="run 'kubeadm-ha certs renew', then run 'pulumi up' again"
    [[ ! $file =~ ca(-chain|-signer)?\.crt$ ]] ||
      fix="a CA certificate cannot be renewed; see docs/certificates.md#rotate-the-cas"
    read_x509 -noout -checkend 172800 -in "$file" >/dev/null ||
      fail "$file on $(hostname) expires within two days" "certificates that stay valid during the upgrade" "$fix"
  done
}

# upgrade_warn_apis VERSION: warns about APIs that clients have requested and that VERSION no longer serves. The metrics
# cover only the requests to one API server.
upgrade_warn_apis() {
  local group release resource version
  kube get --raw /metrics 2>/dev/null |
    sed -nE '/^apiserver_requested_deprecated_apis\{.*\} 1$/s/[a-z_]+="([^"]*)"/\1/gp' | tr '{},' '\n;;' |
    sed -n '/;/p' | while IFS=';' read -r group release resource _ version _; do
      [ -z "$release" ] || [ "$(upgrade_minor "$release")" -gt "$(upgrade_minor "$1")" ] ||
        say "note: clients still request $resource from ${group:-core}/$version, which was removed in Kubernetes $release"
    done || true
}

# upgrade_run_kubeadm_plan VERSION: runs kubeadm's own upgrade checks, which include running a test Job and checking the
# CoreDNS configuration.
upgrade_run_kubeadm_plan() {
  local ignored
  # Skip kubeadm's Node check, which also counts nodes that are about to be removed. upgrade_nodes_ready replaces it.
  ignored=$(awk '/^  ignorePreflightErrors:/ { on = 1; next } on && $1 == "-" { print $2; next } { on = 0 }' \
    "$INPUT/kubeadm.yaml" | paste -sd,)
  [ "$ignored" = all ] || ignored=ControlPlaneNodesReady${ignored:+,$ignored}
  upgrade_plan "v$1" --ignore-preflight-errors="$ignored" ||
    fail "'kubeadm upgrade plan' rejected the upgrade to $1; nothing was changed" "" \
      "see $LOGS/upgrade.log on $(hostname); to ignore a failed check, add it to cluster.ignorePreflightErrors"
}

# upgrade_plan ARGUMENT…: runs `kubeadm upgrade plan`, and retries after a connection error. kubeadm sends about twenty
# requests with a 10 s timeout and never retries them, so it can fail although the cluster can be upgraded.
upgrade_plan() {
  local try
  for try in 1 2 3; do
    ! logged upgrade kubeadm upgrade plan "$@" || return 0
    tail -n 5 "$LOGS/upgrade.log" | grep -qE 'Client\.Timeout|connection refused|unexpected EOF' || return 1
    say "'kubeadm upgrade plan' got no response from the API server (attempt $try of 3)"
  done
  return 1
}
