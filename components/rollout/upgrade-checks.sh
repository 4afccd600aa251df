#!/usr/bin/env bash
# Whether a cluster can get another version of Kubernetes, asked before anything of it is touched. Sourced, never run.
load shell/kube/applied-config shell/etcd/client shell/etcd/lost shell/software/install shell/backup/schedule
load rollout/upgrade rollout/space

# upgrade_refuse RUNNING: fails where the cluster cannot go from there to what is configured. What may follow what is
# https://kubernetes.io/releases/version-skew-policy/
upgrade_refuse() {
  local running=$1 wanted
  wanted=$(node_version)
  ! is_older "$wanted" "$running" ||
    fail "the cluster runs Kubernetes $running; configured is $wanted" \
      "$running or later: a control plane is through with it, and what it has written may be of use to no older one" \
      "set kubernetesVersion to $running"
  [ "$(upgrade_minor "$wanted")" -le $(($(upgrade_minor "$running") + 1)) ] ||
    fail "the cluster runs Kubernetes $running; configured is $wanted" "one minor version after the other" \
      "set kubernetesVersion to 1.$(($(upgrade_minor "$running") + 1)).x, 'pulumi up', then go on from there"
}

# upgrade_is_begun: whether an interrupted run has changed this machine, which may serve nobody until that is through.
# All was asked before it did.
upgrade_is_begun() {
  rollback_is_unverified || return 1
  grep -qs "^ *image: .*:v$(node_version)$" "$MANIFESTS"/kube-*.yaml ||
    { [ "$INSTALL_MODE" != preinstalled ] && [ "$(software_kubelet_version)" = "$(node_version)" ]; }
}

# upgrade_begin RUNNING NODE: returns when the cluster may go from that version to what is configured, and etcd is
# saved. Nothing is touched before.
upgrade_begin() {
  local running=$1 wanted
  wanted=$(node_version)
  upgrade_refuse "$running"
  begin "asking the cluster whether it can go from Kubernetes $running to $wanted"
  poll 120 "every Node to be Ready before the upgrade" upgrade_nodes_ready
  upgrade_refuse_skew "$running" "$wanted"
  # One that is lost tells no version.
  [ -z "$NODE_ETCD_DATA" ] || { etcd_lost_remove && etcd_refuse_leap "$(upgrade_etcd)"; }
  space_refuse_full
  upgrade_refuse_expiring
  upgrade_warn_apis "$wanted"
  ! upgrade_is_minor "$running" || upgrade_warn_lost
  upgrade_run_kubeadm_plan "$wanted"
  [ -z "$NODE_ETCD_DATA" ] || backup_now "$2" "$INSTALL_MODE"
}

# Prints those that are not.
upgrade_nodes_ready() {
  local list ready='{.status.conditions[?(@.type=="Ready")].status}'
  list=$(kube get nodes -o "jsonpath={range .items[*]}{.metadata.name} $ready{\"\\n\"}{end}") || return 1
  list=$(allowlist_only <<<"$list") || return 1
  ! grep -v ' True$' <<<"$list"
}

# upgrade_refuse_skew RUNNING WANTED: a kubelet may be three minor versions older than an API server, and API servers
# one older than each other.
upgrade_refuse_skew() {
  local node version behind
  kube_query get nodes -o \
    'go-template={{range .items}}{{.metadata.name}} {{urlquery .status.nodeInfo.kubeletVersion}}{{"\n"}}{{end}}' |
    sed 's/ v/ /' >"$INPUT/kubelets"
  kube_query get nodes -l node-role.kubernetes.io/control-plane -o name | sed 's|.*/||' >"$INPUT/control-planes"
  while read -r node version; do
    behind=$(($(upgrade_minor "$2") - $(upgrade_minor "$version")))
    if [ "$behind" -gt 3 ]; then
      fail "the kubelet of $node is $version, too old for API servers of $2" "three minor versions behind at most" \
        "upgrade that node first, or take it out of the cluster"
    elif [ "$behind" -gt 1 ] && grep -qxF "$node" "$INPUT/control-planes"; then
      fail "$node is at $version yet, the cluster at $1; configured is $2" "every control plane at $1" \
        "set kubernetesVersion to $1, 'pulumi up', then go on from there; if that changes nothing, as in a cluster \
that was just adopted, install kubelet $1 on $node"
    fi
  done <"$INPUT/kubelets"
}

# upgrade_etcd: the version of etcd that is configured.
upgrade_etcd() {
  sed -n 's/^ *imageTag: "\{0,1\}\([0-9.]*\).*/\1/p' "$INPUT/kubeadm.yaml"
}

# A certificate that ends in the middle of it is one more thing that fails. That for an external etcd has a successor in
# the same run.
upgrade_refuse_expiring() {
  local file fix
  for file in "$PKI"/*.crt "$PKI"/etcd/*.crt; do
    if [ ! -f "$file" ] || [[ $file = */apiserver-etcd-client.crt ]]; then continue; fi
    fix="'kubeadm certs renew all' there, then 'pulumi up'"
    [[ $file != *ca.crt ]] || fix="a CA is not renewed by that: see docs/security.md"
    openssl x509 -noout -checkend 172800 -in "$file" >/dev/null ||
      fail "$file on $(hostname) expires within two days" "certificates that outlive the upgrade" "$fix"
  done
}

# upgrade_warn_apis VERSION: those that clients have asked for, and that this version does not have any more, as far as
# one API server was asked.
upgrade_warn_apis() {
  local group release resource version
  kube get --raw /metrics 2>/dev/null |
    sed -nE '/^apiserver_requested_deprecated_apis\{.*\} 1$/s/[a-z_]+="([^"]*)"/\1/gp' | tr '{},' '\n;;' |
    sed -n '/;/p' | while IFS=';' read -r group release resource _ version _; do
    [ -z "$release" ] || [ "$(upgrade_minor "$release")" -gt "$(upgrade_minor "$1")" ] ||
      say "note: clients ask for $resource of ${group:-core}/$version, which went with $release"
  done || true
}

# Pods that move away for it, and that nothing starts elsewhere.
upgrade_warn_lost() {
  local lost each='{{.metadata.namespace}}/{{.metadata.name}} '
  lost=$(kube_query get pods --all-namespaces \
    -o "go-template={{range .items}}{{if not .metadata.ownerReferences}}$each{{end}}{{end}}")
  [ -z "$lost" ] || say "note: these pods end for good with this upgrade, for no controller has them: ${lost% }"
}

# upgrade_run_kubeadm_plan VERSION: its own checks, among them a job that runs, and what CoreDNS is configured with.
upgrade_run_kubeadm_plan() {
  local ignored
  # Its check of Nodes counts those, too, that are about to leave; upgrade_nodes_ready does not.
  ignored=$(awk '/^  ignorePreflightErrors:/ { on = 1; next } on && $1 == "-" { print $2; next } { on = 0 }' \
    "$INPUT/kubeadm.yaml" | paste -sd,)
  [ "$ignored" = all ] || ignored=ControlPlaneNodesReady${ignored:+,$ignored}
  upgrade_plan "v$1" --ignore-preflight-errors="$ignored" ||
    fail "kubeadm does not let the cluster go to $1; nothing was touched" "" \
      "see $LOGS/upgrade.log on $(hostname); cluster.ignorePreflightErrors names checks that may fail"
}

# upgrade_plan WORD…: it asks for some twenty things, each once and for 10 s. No answer is none of the cluster's.
upgrade_plan() {
  local try
  for try in 1 2 3; do
    ! logged upgrade kubeadm upgrade plan "$@" || return 0
    tail -n 5 "$LOGS/upgrade.log" | grep -qE 'Client\.Timeout|connection refused|unexpected EOF' || return 1
    say "no answer came in time ($try of 3)"
  done
  return 1
}
