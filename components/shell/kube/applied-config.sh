#!/usr/bin/env bash
# Tracks which configuration has been applied, both on this machine and in the kubeadm-config ConfigMap, from which
# kubeadm configures every joining node. Sourced, never run.
# Input: kubeadm.yaml, and optionally patches/, software/ and approver/.
load shell/kube/node shell/kube/api

# An annotation on the kubeadm-config ConfigMap. Its value is a hash of the uploaded configuration, or "unverified" if
# no node has run with that configuration yet.
APPLIED_ANNOTATION=kubeadm-ha/applied
APPLIED_UNVERIFIED=unverified
APPLIED=$INPUT/record
# A file with the hash of the configuration that this machine runs with.
APPLIED_OWN=$STATE/applied
# The original kubeadm.yaml, if bundled-etcd.sh has edited it. The machine's hash uses the original, so that it can be
# checked without reading the bundle.
APPLIED_CONFIGURED=$INPUT/configured.yaml
# The hashes that kubeadm-ha 0.3 saved include this checksum of its approver script. The script is not configuration, so
# the line is a constant. Without it, every existing node would look out of date.
APPLIED_APPROVER="8a4e64846502f4de07f57bdec436ac05695207814e85d94f5c999c178f62ebbe  ./approver/approve.sh"

# applied_fingerprint FILE PATH…: prints one hash of FILE and of the given files and folders in $INPUT that exist.
applied_fingerprint() {
  local file=$1 path paths=(-false)
  shift
  for path; do paths+=(-o -path "./$path" -o -path "./$path/*"); done
  (cat "$file" && cd "$INPUT" && find . -type f \( "${paths[@]}" \) | LC_ALL=C sort | xargs -r sha256sum) |
    sed "\\|  ./approver/kubeadm-ha-approve.service$|i $APPLIED_APPROVER" | sha256sum | cut -d' ' -f1
}

# Prints a hash of this machine's entire desired configuration, except the encryption keys. The API server's
# configuration files are included indirectly: kubeadm.yaml has their names, and each name contains a content hash.
applied_own_fingerprint() {
  local file=$INPUT/kubeadm.yaml
  [ ! -f "$APPLIED_CONFIGURED" ] || file=$APPLIED_CONFIGURED
  applied_fingerprint "$file" patches software approver pki/apiserver-etcd-client.crt
}

# Succeeds if this machine runs with the desired configuration.
applied_own_is_current() {
  [ "$(cat "$APPLIED_OWN" 2>/dev/null)" = "$(applied_own_fingerprint)" ]
}

# Saves the hash of the desired configuration, to record that this machine runs with it. Only root may read the hash,
# because it includes registry passwords and could be used to guess them.
applied_save_own() {
  (umask 077 && applied_own_fingerprint >"$APPLIED_OWN.new" && mv -f "$APPLIED_OWN.new" "$APPLIED_OWN")
}

# Deletes the saved hash of this machine's configuration. Call it before changing the machine, so that the machine does
# not look up to date after an interrupted run.
applied_clear_own() {
  rm -f "$APPLIED_OWN"
}

# Prints a hash of the configuration that all machines share. Skips the first YAML document in kubeadm.yaml, which is
# specific to this machine.
applied_shared_fingerprint() {
  sed '1,/^---$/d' "$INPUT/kubeadm.yaml" >"$INPUT/shared.yaml"
  applied_fingerprint "$INPUT/shared.yaml" patches
}

# Reads the kubeadm-config ConfigMap into the file $APPLIED. The first line is the annotation kubeadm-ha/applied (empty
# if unset), and the rest is the ClusterConfiguration.
applied_read() {
  kube -n kube-system get configmap kubeadm-config \
    -o "jsonpath={.metadata.annotations.$APPLIED_ANNOTATION}{\"\n\"}{.data.ClusterConfiguration}" >"$APPLIED"
}

# Succeeds if kubeadm-config was uploaded from the desired configuration.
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

# applied_version: prints the Kubernetes version in kubeadm-config.
applied_version() {
  sed -n 's/^kubernetesVersion: v//p' "$APPLIED"
}

# applied_upload LOG PHASE: uploads the desired configuration to the kubeadm-config ConfigMap. The ConfigMap is
# annotated as "unverified" until a node runs with it. A node that finds this annotation when it joins, for example
# after an interrupted run, uploads its own desired configuration again.
applied_upload() {
  poll 60 "the API server to annotate the kubeadm-config ConfigMap" applied_mark_unverified
  logged "$1" kubeadm init phase upload-config "$2" --config "$INPUT/kubeadm.yaml" --kubeconfig "$KUBE_CONFIG" ||
    fail "kubeadm could not upload the changed configuration" "" "see $LOGS/$1.log on $(hostname)"
}

# Succeeds if this machine cannot join with the current kubeadm-config ConfigMap. That is the case if no node has run
# with that configuration yet, or if it refers to files or key sets that this machine does not have.
applied_is_unusable() {
  local name
  # Without the annotation, kubeadm-ha did not upload the configuration, so it may refer to any file.
  case $(head -n 1 "$APPLIED") in "" | "$APPLIED_UNVERIFIED") return 0 ;; esac
  [ "$(applied_key_sets "$APPLIED")" = "$(applied_key_sets "$INPUT/kubeadm.yaml")" ] || return 0
  while read -r name; do
    [ -f "$name" ] || return 0
  done < <(grep -oE "$NODE_SECURITY/[a-z0-9.-]+\.yaml" "$APPLIED")
  return 1
}

# applied_key_sets FILE: prints the hashes that a configuration has during a rotation (kubeadm/key-sets.ts).
applied_key_sets() {
  sed -n '/name: KUBEADM_HA_KEY_SETS$/{n;s/[" ]//g;p;}' "$1" | sort -u
}

# Prints the immutable fields of the ClusterConfiguration on standard input, one per line.
applied_immutable_fields() {
  awk '/^controlPlaneEndpoint:/ || /^  (podSubnet|serviceSubnet|dnsDomain|local|external):/ || /^ +dataDir:/ {
    $1 = $1; gsub(/["\x27]/, ""); print }' | sort
}

# Fails if the desired configuration changes an immutable field.
applied_refuse_immutable() {
  local wanted
  ! applied_is_current || return 0
  wanted=$(awk '/^kind: / { on = $2 == "ClusterConfiguration" } on' "$INPUT/kubeadm.yaml" | applied_immutable_fields)
  applied_compare "$(applied_immutable_fields <"$APPLIED")" "$wanted"
}

# applied_refuse_other FIELD VALUE: fails if VALUE differs from the cluster's value of the immutable FIELD.
applied_refuse_other() {
  applied_compare "$(applied_immutable_fields <"$APPLIED" | grep "^$1: ")" "$1: $2"
}

# applied_compare CURRENT WANTED: fails if the two strings differ, and shows the lines that differ.
applied_compare() {
  local living wanted
  [ "$1" != "$2" ] || return 0
  living=$(difference <(echo "$1") <(echo "$2"))
  wanted=$(difference <(echo "$2") <(echo "$1"))
  fail "the cluster was created with $living, but the configuration has $wanted" \
    "the original values, because these settings are immutable" "revert the configuration change; nothing was changed"
}
