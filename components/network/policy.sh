#!/usr/bin/env bash
# Checks that kube-router can be installed, and removes it with its rules. network/kube-router.ts renders its objects.
# Sourced, never run.
load shell/kube/api shell/kube/daemonset shell/kube/explain

POLICY_DAEMONSET=(-n kube-flannel daemonset/kube-router)

# Two instances on a node would delete each other's rules.
policy_refuse_other_engine() {
  local found
  found=$(kube_query get daemonsets --all-namespaces -l k8s-app=kube-router \
    --field-selector 'metadata.namespace!=kube-flannel' \
    -o 'jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}{"\n"}{end}')
  [ -z "$found" ] ||
    fail "networkPolicy is true, but the cluster already runs kube-router as the DaemonSet ${found%%$'\n'*}" \
      "one NetworkPolicy engine" "delete that DaemonSet, or remove networkPolicy; nothing was applied"
}

# policy_cleanup_manifest IMAGE: prints a version of the DaemonSet that deletes kube-router's rules and IP sets. As an
# update of the same DaemonSet, it starts on each node only after kube-router has stopped there. kube-router's own
# --cleanup-config is not used, because it leaves a chain behind and also deletes kube-proxy's IPVS rules.
policy_cleanup_manifest() {
  cat <<MANIFEST
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: kube-router, namespace: kube-flannel, labels: {k8s-app: kube-router}}
spec:
  selector: {matchLabels: {k8s-app: kube-router}}
  updateStrategy: {rollingUpdate: {maxUnavailable: 100%}}
  template:
    metadata: {labels: {k8s-app: kube-router}}
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      hostNetwork: true
      priorityClassName: system-node-critical
      # If this were omitted, the API would keep the account of kube-router, which is deleted.
      serviceAccountName: default
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      volumes: [{name: xtables-lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}]
      containers: [{name: done, image: "$1", command: [sleep, "2147483647"]}]
      initContainers:
        - name: delete-rules
          image: "$1"
          securityContext: {privileged: true}
          volumeMounts: [{name: xtables-lock, mountPath: /run/xtables.lock}]
          command:
            - sh
            - -euc
            - |
MANIFEST
  cat <<'SCRIPT'
              chains='KUBE-(ROUTER|POD-FW|NWPLCY)-'
              for filter in iptables ip6tables; do
                # ip6tables fails on a kernel without IPv6.
                rules=$("$filter-save" -t filter) || [ "$filter" = ip6tables ]
                echo "$rules" | grep -qE "^:$chains" || continue
                {
                  echo '*filter'
                  echo "$rules" | sed -nE "/^-A $chains/d; /-j $chains/s/^-A/-D/p"
                  for action in F X; do echo "$rules" | sed -nE "s/^:($chains[^ ]+) .*/-$action \1/p"; done
                  echo COMMIT
                } | "$filter-restore" -w 10 --noflush
              done
              for name in $(ipset list -n | grep -E '^(inet6:)?KUBE-(SRC|DST)-'); do ipset destroy "$name"; done
SCRIPT
}

# Removes kube-router, if it is installed. The DaemonSet is deleted last, so an interrupted removal resumes.
policy_remove() {
  local image counts
  image=$(kube_query get "${POLICY_DAEMONSET[@]}" --ignore-not-found \
    -o 'jsonpath={.spec.template.spec.containers[0].image}')
  [ -n "$image" ] || return 0
  begin "removing kube-router and its rules"
  policy_cleanup_manifest "$image" >"$INPUT/cleanup.yaml"
  poll 120 "the API server to accept the removal of kube-router" kube_apply -f "$INPUT/cleanup.yaml"
  CAUSE="explain_pods kube-flannel -l k8s-app=kube-router" \
    daemonset_await 240 "the nodes to delete kube-router's rules" kube-flannel kube-router
  kube_retry delete -n kube-system networkpolicy/kubeadm-ha-dns --ignore-not-found
  kube_retry delete -n kube-flannel serviceaccount/kube-router {clusterrolebinding,clusterrole}/kubeadm-ha:kube-router \
    --ignore-not-found
  read -ra counts < <(kube_query get "${POLICY_DAEMONSET[@]}" \
    -o 'jsonpath={.status.desiredNumberScheduled} {.status.updatedNumberScheduled} {.status.numberAvailable}{"\n"}')
  if [ "${counts[1]:-0} ${counts[2]:-0}" = "${counts[0]} ${counts[0]}" ]; then
    kube_retry delete "${POLICY_DAEMONSET[@]}" --ignore-not-found
  else
    warn "some nodes are unreachable, so the DaemonSet kube-flannel/kube-router stays to delete their rules when they \
return. Then remove it with 'kubeadm-ha repair --rerun network --yes'"
  fi
}
