#!/usr/bin/env bash
# What was applied: by this machine, and by the cluster in kubeadm-config, which every machine that joins is made by.
# Sourced, never run.
# Input: kubeadm.yaml; where there are any patches/, software/, approver/.
load shell/kube/node shell/kube/api

# At kubeadm-config: the fingerprint of what it was written from, or that no machine has worked with it yet.
APPLIED_ANNOTATION=kubeadm-ha/applied
APPLIED_UNVERIFIED=unverified
APPLIED=$INPUT/record
# The fingerprint of what this machine works with.
APPLIED_OWN=$STATE/applied

# applied_fingerprint FILE PATH…: of the file, and of what there is of these files and folders of the input.
applied_fingerprint() {
  local file=$1 path paths=(-false)
  shift
  for path; do paths+=(-o -path "./$path" -o -path "./$path/*"); done
  (cat "$file" && cd "$INPUT" && find . -type f \( "${paths[@]}" \) | LC_ALL=C sort | xargs -r sha256sum) |
    sha256sum | cut -d' ' -f1
}

# Of all that this machine is configured with. Files of the API server are in it by their names, which are of their
# content; keys are not.
applied_own_fingerprint() {
  applied_fingerprint "$INPUT/kubeadm.yaml" patches software approver pki/apiserver-etcd-client.crt
}

# Succeeds when this machine works with what is configured.
applied_own_is_current() {
  [ "$(cat "$APPLIED_OWN" 2>/dev/null)" = "$(applied_own_fingerprint)" ]
}

# This machine works with what is configured. Passwords of registries are in it, too: whoever could read it might try
# which ones fit.
applied_save_own() {
  (umask 077 && applied_own_fingerprint >"$APPLIED_OWN.new" && mv -f "$APPLIED_OWN.new" "$APPLIED_OWN")
}

# From here on nobody takes it for what it worked with before, whatever becomes of this run.
applied_clear_own() {
  rm -f "$APPLIED_OWN"
}

# Of what is the same on every machine; the first document is the machine's own.
applied_shared_fingerprint() {
  sed '1,/^---$/d' "$INPUT/kubeadm.yaml" >"$INPUT/shared.yaml"
  applied_fingerprint "$INPUT/shared.yaml" patches
}

# Reads the record: the fingerprint, if there is one, and kubeadm's ClusterConfiguration.
applied_read() {
  kube -n kube-system get configmap kubeadm-config \
    -o "jsonpath={.metadata.annotations.$APPLIED_ANNOTATION}{\"\n\"}{.data.ClusterConfiguration}" >"$APPLIED"
}

# Succeeds when the record was written from what is configured now.
applied_is_current() {
  [ "$(head -n 1 "$APPLIED")" = "$(applied_shared_fingerprint)" ]
}

applied_mark_current() {
  applied_annotate "$(applied_shared_fingerprint)"
}

applied_mark_unverified() {
  applied_annotate "$APPLIED_UNVERIFIED"
}

applied_annotate() {
  kube -n kube-system annotate configmap kubeadm-config --overwrite "$APPLIED_ANNOTATION=$1" >/dev/null
}

# applied_version: the version of Kubernetes that the cluster has.
applied_version() {
  sed -n 's/^kubernetesVersion: v//p' "$APPLIED"
}

# applied_upload LOG PHASE: writes what is configured. Before a machine works with it, it counts for nothing: one that
# joins meanwhile, or after a run that ended here, writes what is configured then.
applied_upload() {
  poll 60 "the API server to take a note" applied_mark_unverified
  logged "$1" kubeadm init phase upload-config "$2" --config "$INPUT/kubeadm.yaml" --kubeconfig "$KUBE_CONFIG" ||
    fail "kubeadm could not publish the changed configuration" "" "see $LOGS/$1.log on $(hostname)"
}

# Succeeds when no machine can be made by the record: none has worked with it yet, or it names files that are not here.
applied_is_unusable() {
  local name
  # What nobody has published from here may name any file.
  case $(head -n 1 "$APPLIED") in "" | "$APPLIED_UNVERIFIED") return 0 ;; esac
  while read -r name; do
    [ -f "$name" ] || return 0
  done < <(grep -oE "$NODE_SECURITY/[a-z0-9.-]+\.yaml" "$APPLIED")
  return 1
}

# The fields that no cluster can change in its life, of a ClusterConfiguration on standard input; one line a value.
applied_immutable_fields() {
  awk '/^controlPlaneEndpoint:/ || /^  (podSubnet|serviceSubnet|dnsDomain|local|external):/ || /^ +dataDir:/ {
    $1 = $1; gsub(/["\x27]/, ""); print }' | sort
}

# Fails where a value has changed that no cluster can change in its life.
applied_refuse_immutable() {
  local wanted
  ! applied_is_current || return 0
  wanted=$(awk '/^kind: / { on = $2 == "ClusterConfiguration" } on' "$INPUT/kubeadm.yaml" | applied_immutable_fields)
  applied_compare "$(applied_immutable_fields <"$APPLIED")" "$wanted"
}

# applied_refuse_other FIELD VALUE: the same for one of these fields.
applied_refuse_other() {
  applied_compare "$(applied_immutable_fields <"$APPLIED" | grep "^$1: ")" "$1: $2"
}

# applied_compare LIVING WANTED: fails where they differ, with the lines in which they do.
applied_compare() {
  local living wanted
  [ "$1" != "$2" ] || return 0
  living=$(difference <(echo "$1") <(echo "$2"))
  wanted=$(difference <(echo "$2") <(echo "$1"))
  fail "the cluster was made with $living; configured is $wanted" \
    "what it was made with: this never changes in a cluster's life" "put the configuration back; nothing was touched"
}
