#!/usr/bin/env bash
# Records the machines that were removed from the configuration, and keeps their kubelets from registering again. A
# machine that was unreachable during its removal still has a valid kubelet certificate. Sourced, never run.
load shell/membership/allowlist shell/kube/api

# Keeps the policy's expression below the API server's limit of 100,000 characters.
REMOVED_LIMIT=256
REMOVED_POLICY=kubeadm-ha-removed-machines

# removed_list NODES: prints "NAME ADDRESS…" for the most recently removed machines, oldest first. NODES is the file
# with the new allowlist. A machine counts as listed if its name is listed with any of its addresses, because the SSH
# address of a node can change.
removed_list() {
  awk 'FILENAME == ARGV[1] { for (i = 2; i <= NF; i++) listed[$1, $i]; next }
    {
      machine = $1
      for (i = 2; i <= NF; i++) {
        if ($i ~ /^(DNS|IP):/) continue
        if (($1, $i) in listed) next
        machine = machine " " $i
      }
      if (machine ~ /^[-a-z0-9.]+ [-_a-zA-Z0-9.: ]+$/ && !seen[machine]++) print machine
    }' "$1" "$ALLOWLIST_REMOVED" "$ALLOWLIST" | tail -n "$REMOVED_LIMIT"
}

# removed_apply FILE: makes the policy reject the machines in FILE. Deletes the policy if FILE is empty.
removed_apply() {
  if [ -s "$1" ]; then
    removed_policy "$1" | kube_apply --field-manager=kubeadm-ha -f -
  else
    kube delete validatingadmissionpolicybinding,validatingadmissionpolicy "$REMOVED_POLICY" --ignore-not-found \
      --wait=false
  fi
}

# Makes the policy match the current allowlist. After a restore, the policy is that of the backup.
removed_reapply() {
  allowlist_read && removed_apply "$ALLOWLIST_REMOVED"
}

# Lets shell/membership/fence.sh read the allowlist on a worker. A webhook that rejects roles must not block updates.
removed_grant_read() {
  local error
  error=$(kube_node_role "$ALLOWLIST_CONFIGMAP" | kube_apply --field-manager=kubeadm-ha -f - 2>&1) ||
    warn "workers may not notice their removal, because the Role $ALLOWLIST_CONFIGMAP was not applied: ${error:0:300}"
}

# The machines are in the expression, because a ConfigMap as a parameter would make each API server cache all
# ConfigMaps. The reason must be Forbidden: a kubelet then continues if its Node still exists, as during a drain.
removed_policy() {
  local machines
  machines=$(awk '{ for (i = 2; i <= NF; i++) printf "%s\"%s %s\"", n++ ? ", " : "", $1, $i }' "$1")
  cat <<YAML
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: $REMOVED_POLICY }
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [nodes] }]
  matchConditions: [{ name: kubelet, expression: 'request.userInfo.username.startsWith("system:node:")' }]
  validations:
    - expression: >-
        !has(object.status) || !has(object.status.addresses) ||
        !object.status.addresses.exists(each, object.metadata.name + " " + each.address in [$machines])
      reason: Forbidden
      message: this machine was removed from the cluster; add it to the stack again, or join it with a different name
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: $REMOVED_POLICY }
spec: { policyName: $REMOVED_POLICY, validationActions: [Deny] }
YAML
}
