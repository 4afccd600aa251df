#!/usr/bin/env bash
# Checks that this machine has the components and the binaries that a restore needs. Sourced, never run.
# The caller sets RESTORE to the working directory of the restore.
# lint: requires RESTORE
load shell/kube/pods shell/host/baseline shell/software/images shell/etcd/member shell/kube/api

# components_require ROLE COMPONENT…: fails if a manifest, or the unit of an external etcd, is missing. Operators stop
# a component by moving that file away. A restore would skip the component, which could return with the old data.
components_require() {
  local component file missing=() fixes=""
  for component in "${@:2}"; do
    if [ "$1" = etcd ]; then
      file=$MEMBER_UNIT
      [ ! -f "$file" ] || continue
    else
      file=$MANIFESTS/$component.yaml
      [ ! -f "$(pods_manifest "$component")" ] || continue
    fi
    missing+=("$file") fixes+=$(components_copy_advice "$file")
  done
  [ "${#missing[@]}" != 0 ] || return 0
  [ "$1" != etcd ] || fixes+=", then run 'systemctl daemon-reload'"
  # Without its etcd, the API server leaves requests hanging. They block the kubelet for minutes, even after a restart.
  [[ ${missing[*]} != *"$MANIFESTS/etcd.yaml"* ]] || fixes+=", then run 'pkill -KILL -x kube-apiserver'"
  echo incomplete
  fail "$(hostname) lacks ${missing[*]}" "every etcd member and control-plane pod is defined, even if it cannot start" \
    "move each file back$fixes; nothing was changed"
}

# components_copy_advice FILE: names a copy of FILE that this machine has. An interrupted rollout has the newest copy.
components_copy_advice() {
  local copy
  for copy in "$STATE/backup$1" "$BASELINE"/{static_pods,etcd}"$1"; do
    [ ! -f "$copy" ] || { echo ", or run 'cp $copy $1'" && return; }
  done
}

# Succeeds if this machine has never joined the cluster, or was reinstalled.
components_are_absent() {
  [ ! -e "$KUBE_CONFIG" ] && [ ! -e "${PKI%/*}/kubelet.conf" ] && [ ! -e "$MEMBER_OWNER" ] && [ -z "$(pods_data)" ]
}

# Without cluster.backup, etcdutl may not be installed. A node with stacked etcd then uses a temporary copy from its
# etcd image.
components_require_etcdutl() {
  local image
  if ! command -v etcdutl >/dev/null && [ ! -f "$MEMBER_UNIT" ]; then
    image=$(sed -n 's/^ *image: //p' "$(pods_manifest etcd)")
    use_work
    mkdir -p "$RESTORE/bin"
    ! images_copy "$image" etcdutl "$WORK/etcdutl" || install -m 0755 "$WORK/etcdutl" "$RESTORE/bin/etcdutl"
  fi
  FIX="copy etcdutl from the etcd release of this member to /usr/local/bin; nothing was changed" \
    require_programs etcdutl
}
