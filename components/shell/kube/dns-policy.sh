#!/usr/bin/env bash
# An admission policy that rejects kubectl's changes to the pod template of the CoreDNS Deployment. While the DaemonSet
# serves DNS, such a change would succeed without an effect. kubeadm and other clients are not affected.
# Sourced, never run.
load shell/kube/api

DNS_POLICY=kubeadm-ha-coredns

dns_policy_install() {
  poll 120 "the API server to accept the policy $DNS_POLICY" dns_policy_apply
}

dns_policy_apply() {
  kube_apply --field-manager=kubeadm-ha -f - <<YAML
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: $DNS_POLICY }
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [deployments]
        resourceNames: [coredns]
    namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } }
  matchConditions:
    - name: kubectl
      expression: has(request.options.fieldManager) && request.options.fieldManager.startsWith("kubectl")
  validations:
    - expression: object.spec.template == oldObject.spec.template
      reason: Forbidden
      message: >-
        CoreDNS runs as a DaemonSet. To restart it, run
        'kubectl -n kube-system rollout restart daemonset/coredns-local'.
        To change its pods, repeat your command with --field-manager=kubeadm-ha, and then run
        'kubeadm-ha repair --rerun dns --yes'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: $DNS_POLICY }
spec: { policyName: $DNS_POLICY, validationActions: [Deny] }
YAML
}

dns_policy_delete() {
  kube_retry delete validatingadmissionpolicybinding,validatingadmissionpolicy "$DNS_POLICY" --ignore-not-found \
    --wait=false
}
