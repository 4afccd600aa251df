#!/usr/bin/env bash
# Compares the static pod manifests that kubeadm renders with the manifests on the node. Sourced, never run.
load rollout/rollout

# manifests_flags POD: prints the names of the flags that differ. Values are omitted because they may be secret.
manifests_flags() {
  diff <(manifests_words "$MANIFESTS/$1.yaml") <(manifests_words "$ROLLOUT_WANTED/$1.yaml") |
    sed -n 's/^[<>] --\([^=]*\).*/\1/p' | sort -u | paste -sd, | sed 's/,/, /g' || true
}

# manifests_words FILE: prints the flags of a manifest, sorted.
manifests_words() {
  sed -n 's/^ *- \(--.*\)/\1/p' "$1" | sort
}

# Copies the --initial-cluster flags from the current etcd manifest to the new manifest, so that they cause no restart.
# If the manifest changes for a different reason, also adds --initial-cluster-state=existing. Without that flag, the
# member from `kubeadm init` would create a new etcd cluster if it lost its data.
manifests_keep_initial_cluster() {
  local wanted=$ROLLOUT_WANTED/etcd.yaml living=$MANIFESTS/etcd.yaml
  awk 'NR == FNR { if (/--initial-cluster(-state)?=/) kept = kept $0 "\n"; next }
       /--initial-cluster-state=/ { next }
       /--initial-cluster=/ { printf "%s", kept; next }
       { print }' "$living" "$wanted" >"$wanted.merged"
  mv -f "$wanted.merged" "$wanted"
  cmp -s "$wanted" "$living" || grep -q -- '--initial-cluster-state=' "$wanted" ||
    sed -i 's/^\( *- \)--initial-cluster=.*/&\n\1--initial-cluster-state=existing/' "$wanted"
}
