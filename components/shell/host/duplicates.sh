#!/usr/bin/env bash
# Finds additional files that define a control-plane pod, such as kube-scheduler.yaml.bak. The kubelet reads every file
# that is not hidden, whatever its extension, and runs only one pod with each name. Sourced, never run.
# It loads no other library, because `kubeadm-ha status` includes its text.

# Prints "POD FILE" for each such file.
duplicates_find() {
  local file pod
  for file in "$MANIFESTS"/*; do
    [ -f "$file" ] || continue
    pod=$(duplicates_pod_name "$file")
    [[ ! $pod =~ ^(etcd|kube-(apiserver|controller-manager|scheduler))$ || $file == "$MANIFESTS/$pod.yaml" ]] ||
      echo "$pod ${file//[[:cntrl:]]/?}"
  done
}

# duplicates_pod_name FILE: prints metadata.name of a manifest in YAML or JSON.
duplicates_pod_name() {
  tr -d "\"'\r\0" <"$1" | awk '
    /^ *(#|$)/ { next }
    inside && match($0, /[^ ]/) {
      if (!depth) depth = RSTART
      if (RSTART < depth) exit
      if (RSTART == depth && $1 == "name:") { sub(/,$/, "", $2); name = $2; exit }
      next
    }
    /metadata: *([{] *)?(#.*)?$/ { inside = 1; next }
    sub(/.*metadata: *[{]/, ",") {
      gsub(/[{][^{}]*[}]| /, "")
      if (match($0, /,name:[^,}]*/)) name = substr($0, RSTART + 6, RLENGTH - 6)
      exit
    }
    END { print name }' || true
}

# Prints one sentence for each file that duplicates_find reports.
duplicates_describe() {
  local pod file
  duplicates_find | while read -r pod file; do
    echo "$file also defines the pod $pod, so the kubelet may ignore $pod.yaml"
  done
}
