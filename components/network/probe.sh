#!/usr/bin/env bash
# Probes: short-lived pods that test the pod network, one per node. They run BusyBox, by default from the image of the
# running flannel, which every node already has. Sourced, never run.
load shell/kube/api

PROBE_NAMESPACE=kube-flannel
PROBE_IMAGE=""
PROBE_SELECTOR=app=kubeadm-ha-network-check
PROBE_PORT=8080
# The answer on this port fills several packets, even with jumbo frames.
PROBE_LARGE_PORT=8081
# The test pods listen on this port, but their NetworkPolicy does not allow it.
PROBE_DENIED_PORT=8082
# A file with one line "NODE SIDE" per test pod. The pods alternate between the sides 1 and 2. Port SIDE of the test
# Service leads to the pods of that side, so a pod can always choose a different node.
PROBE_SIDES=$INPUT/sides
# The exit code of a test pod whose image lacks nc or nslookup.
PROBE_NO_TOOLS=127
# Seconds for `kubectl exec`. A busy node still starts a command after the client has given up, so early retries only
# add to its load.
PROBE_EXEC_TIMEOUT=60

# probe_use_image IMAGE: for a cluster without the built-in flannel.
probe_use_image() {
  PROBE_NAMESPACE=kube-system PROBE_IMAGE=$1
}

# probe_manifest NODE IMAGE SIDE: prints a test pod that answers each connection with its node's name. The pod has no
# priority class, so that it never preempts a workload on a full node.
probe_manifest() {
  cat <<POD
---
apiVersion: v1
kind: Pod
metadata:
  name: network-check-$1
  namespace: $PROBE_NAMESPACE
  labels: {${PROBE_SELECTOR/=/: }}
spec:
  nodeName: "$1"
  tolerations: [{operator: Exists}]
  restartPolicy: Never
  activeDeadlineSeconds: $DEADLINE
  terminationGracePeriodSeconds: 0
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 65534, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: probe
      image: $2
      ports: [{name: side-$3, containerPort: $PROBE_PORT}]
      command:
        - sh
        - -c
        - |
          command -v nc && command -v nslookup || exit $PROBE_NO_TOOLS
          while true; do nc -l -p $PROBE_DENIED_PORT -e echo $1 || sleep 1; done &
          while true; do nc -l -p $PROBE_LARGE_PORT -e printf '%20000s\n%s\n' . $1 || sleep 1; done &
          while true; do nc -l -p $PROBE_PORT -e echo $1 || sleep 1; done
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
POD
}

# probe_create NODE…: creates a test pod on each NODE. Prints the API server's error if that fails.
probe_create() {
  local node side image=$PROBE_IMAGE
  [ -n "$image" ] ||
    image=$(kube -n "$PROBE_NAMESPACE" get daemonset flannel -o 'jsonpath={.spec.template.spec.containers[0].image}') ||
    return 1
  printf '%s\n' "$@" | awk 'NF { print $1, 2 - NR % 2 }' >"$PROBE_SIDES"
  while read -r node side; do probe_manifest "$node" "$image" "$side"; done <"$PROBE_SIDES" |
    kube_apply -f - >/dev/null
}

# Creates the test Service, and prints its address.
probe_create_service() {
  kube_apply -f - -o 'jsonpath={.spec.clusterIP}' <<SERVICE
apiVersion: v1
kind: Service
metadata: {name: kubeadm-ha-network-check, namespace: $PROBE_NAMESPACE, labels: {${PROBE_SELECTOR/=/: }}}
spec:
  selector: {${PROBE_SELECTOR/=/: }}
  ports: [{name: side-1, port: 1, targetPort: side-1}, {name: side-2, port: 2, targetPort: side-2}]
SERVICE
}

# Allows the traffic of the test pods, which a default-deny policy in their namespace would block. In one policy,
# kube-router would let the egress rule override the ingress rule (docs/network-policy.md#limits).
probe_create_policies() {
  {
    probe_policy ingress Ingress "{ports: [{port: $PROBE_PORT}, {port: $PROBE_LARGE_PORT}]}"
    probe_policy egress Egress "{}"
  } | kube_apply -f - >/dev/null
}

# probe_policy FIELD TYPE RULE
probe_policy() {
  cat <<POLICY
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: kubeadm-ha-network-check-$1, namespace: $PROBE_NAMESPACE, labels: {${PROBE_SELECTOR/=/: }}}
spec: {podSelector: {matchLabels: {${PROBE_SELECTOR/=/: }}}, policyTypes: [$2], $1: [$3]}
POLICY
}

# probe_other_policies NAMESPACE [FILTER]: prints the names of the user's policies that match the JSONPath FILTER.
probe_other_policies() {
  kube_query -n "$1" get networkpolicies --selector "${PROBE_SELECTOR/=/!=}" -o "jsonpath={.items[${2:-*}].metadata.name}"
}

probe_delete_all() {
  kube -n "$PROBE_NAMESPACE" delete pods,services,networkpolicies --selector "$PROBE_SELECTOR" --wait=false >/dev/null
}

# probe_list: prints one line per test pod: "NODE PHASE EXIT_CODE ADDRESS…". EXIT_CODE is "-" if the container has not
# exited. The template escapes the status fields, because a kubelet could write any text into them.
# shellcheck disable=SC2016  # a variable of the template
probe_list() {
  local template='{{range .items}}{{.spec.nodeName}} {{urlquery .status.phase}} {{$code := "-"}}'
  template+='{{range .status.containerStatuses}}{{with .state.terminated}}{{$code = .exitCode}}{{end}}{{end}}{{$code}}'
  template+='{{range .status.podIPs}} {{urlquery .ip}}{{end}}{{"\n"}}{{end}}'
  kube -n "$PROBE_NAMESPACE" get pods --selector "$PROBE_SELECTOR" -o "go-template=$template" | sed 's/%3A/:/g'
}

# probe_last_event NODE: prints the last warning event of the test pod on NODE, to explain why the pod does not start.
probe_last_event() {
  kube -n "$PROBE_NAMESPACE" get events --field-selector "involvedObject.name=network-check-$1,type=Warning" \
    -o 'go-template={{range .items}}{{printf "%q\n" .message}}{{end}}' | tail -n 1 | cut -c1-400
}

# probe_run NODE COMMAND…: runs COMMAND in the test pod on NODE, for at most 4 s. Prints its output, and then the line
# "exit STATUS". If that line is missing, the command could not be started.
probe_run() {
  # shellcheck disable=SC2016  # for the shell in the pod
  timeout "$PROBE_EXEC_TIMEOUT" kubectl --kubeconfig "$KUBE_CONFIG" -n "$PROBE_NAMESPACE" exec "network-check-$1" -- \
    sh -c 'timeout 4 "$@" </dev/null 2>&1; echo "exit $?"' sh "${@:2}" 2>&1 </dev/null ||
    [ $? != 124 ] || echo "no response within $PROBE_EXEC_TIMEOUT s"
}
