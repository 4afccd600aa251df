#!/usr/bin/env bash
# Finds and detaches the CSI volumes that are attached to a node. It needs an administrator's credentials; a worker
# calls it through relay.sh. Sourced, never run.
load shell/kube/api

VOLUMES_TAINT=node.kubernetes.io/out-of-service

# volumes_read_attached NODE: writes one line per attached volume: the name of its PersistentVolume, or the Node's name
# for it. The Node's list is not enough, because Kubernetes deletes an entry there when the detachment begins.
volumes_read_attached() {
  local attachments="{{range .items}}{{if eq .spec.nodeName \"$1\"}}"
  attachments+='{{or .spec.source.persistentVolumeName .metadata.name}}{{"\n"}}{{end}}{{end}}'
  local reported='{{range .status.volumesAttached}}{{urlquery .name}}{{"\n"}}{{end}}'
  KUBE_TIMEOUT=30 kube get volumeattachments -o "go-template=$attachments" >"$INPUT/attached" &&
    reported=$(kube get node "$1" --ignore-not-found -o "go-template=$reported") &&
    sed -n 's/^kubernetes.io%2Fcsi%2F//p' <<<"$reported" >>"$INPUT/attached"
}

# volumes_claims NODE: prints NAMESPACE/NAME of each claim that a pod on the node uses.
# shellcheck disable=SC2016  # variables of the template
volumes_claims() {
  local template='{{range $pod := .items}}{{range .spec.volumes}}'
  template+='{{with .persistentVolumeClaim}}{{$pod.metadata.namespace}}/{{urlquery .claimName}}{{"\n"}}{{end}}'
  template+='{{if .ephemeral}}{{$pod.metadata.namespace}}/{{$pod.metadata.name}}-{{.name}}{{"\n"}}{{end}}{{end}}{{end}}'
  kube get pods --all-namespaces --field-selector "spec.nodeName=$1,status.phase!=Succeeded,status.phase!=Failed" \
    -o "go-template=$template"
}

# volumes_describe CLAIMS: describes the attached volumes, except those of the claims in the file CLAIMS.
volumes_describe() {
  local template='{{range .items}}{{.metadata.name}} '
  template+='{{with .spec.claimRef}}{{urlquery .namespace}}/{{urlquery .name}}{{else}}-{{end}}'
  template+='{{with .spec.csi}} {{urlquery .driver "^" .volumeHandle}}{{end}}{{"\n"}}{{end}}'
  KUBE_TIMEOUT=30 kube get persistentvolumes -o "go-template=$template" >"$INPUT/volumes" || return 1
  awk 'FILENAME == ARGV[1] { stays[$1]; next }
    FILENAME == ARGV[2] { claim[$1] = $2; if (NF > 2) volume[$3] = $1; next }
    { name = $1 in volume ? volume[$1] : $1; owner = claim[name] }
    !(owner in stays) && !seen[name]++ { print name (owner ~ /\// ? " (claim " owner ")" : "") }' \
    "$1" "$INPUT/volumes" "$INPUT/attached" | paste -sd, | sed 's/,/, /g'
}

# volumes_are_detached NODE [all]: succeeds if only the volumes of the node's remaining pods are attached, such as those
# of a DaemonSet. With `all`, no volume may be attached.
volumes_are_detached() {
  local attached
  volumes_read_attached "$1" || return 1
  [ -s "$INPUT/attached" ] || return 0
  { [ -n "${2:-}" ] || volumes_claims "$1"; } >"$INPUT/claims" || return 1
  attached=$(volumes_describe "$INPUT/claims") || return 1
  [ -z "$attached" ] || { echo "still attached: $attached" && return 1; }
}

# volumes_release NODE: lets the volumes of a node whose machine is gone attach elsewhere. The taint makes Kubernetes
# delete the pods and detach their volumes without the kubelet. It works only while the Node exists, and must not stay,
# because a successor may take over the Node.
# https://kubernetes.io/docs/concepts/cluster-administration/node-shutdown/#non-graceful-node-shutdown
# shellcheck disable=SC2154  # load.sh sets `attempted`
volumes_release() {
  local taint
  taint=$(kube_query get node "$1" -o "jsonpath={.spec.taints[?(@.key==\"$VOLUMES_TAINT\")].value}")
  if ! volumes_are_detached "$1" all >/dev/null; then
    begin "detaching the volumes of $1, whose machine is gone"
    [ -n "$taint" ] || kube_retry taint node "$1" --overwrite "$VOLUMES_TAINT=${taint:=kubeadm-ha}:NoExecute"
    PAUSE=2 attempt poll 120 "the volumes of $1 to detach" volumes_are_detached "$1" all
    [ "$attempted" = 0 ] || warn "some volumes of $1 have not detached; see 'kubectl get volumeattachments'"
  fi
  [ "$taint" != kubeadm-ha ] || kube_retry taint node "$1" "$VOLUMES_TAINT-"
}
