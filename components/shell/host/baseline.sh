#!/usr/bin/env bash
# Keeps a copy of the files that the stack last applied to this machine, and finds drift from those copies. Sourced,
# never run. It uses no other library, because `kubeadm-ha status` sends only this file to the machine.

# The copy of FILE is $BASELINE/GROUP/FILE. A group consists of the files that one script applies together.
BASELINE=$STATE/baseline
BASELINE_GROUPS=(kernel runtime kubelet balancer etcd static_pods)
# The files that an unfinished `kubeadm-ha repair` has replaced. Their services may not have loaded the change yet.
BASELINE_REPAIRING=$STATE/repairing

# baseline_files GROUP: prints the paths that kubeadm-ha may manage on this machine. Some of them may not exist.
baseline_files() {
  local units=/etc/systemd/system service
  case $1 in
    kernel) printf '%s\n' /etc/sysctl.d/90-kubeadm-ha.conf /etc/modules-load.d/kubeadm-ha.conf ;;
    kubelet) printf '%s\n' /var/lib/kubelet/{config.yaml,kubeadm-flags.env} ;;
    static_pods) printf '%s\n' "$MANIFESTS"/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml ;;
    etcd) [ ! -f "$STATE/etcd" ] || printf '%s\n' "$units"/etcd.service{,.d/kubeadm-ha-data.conf} ;;
    runtime)
      printf '%s\n' "$units"/{kubelet,containerd}.service.d/*kubeadm-ha*.conf /etc/yum.repos.d/kubeadm-ha-*.repo
      [ ! -f "$STATE/started" ] || [ -e "$STATE/own-containerd" ] || echo /etc/containerd/config.toml
      [ ! -f "$STATE/mirrors" ] || sed 's|^|/etc/containerd/certs.d/|' "$STATE/mirrors"
      [ ! -f "$STATE/bundle" ] || printf '%s\n' "$units"/{containerd.service,kubelet.service{,.d/10-kubeadm.conf}}
      ;;
    balancer)
      for service in haproxy nginx keepalived; do
        [ ! -f "$units/$service.service.d/kubeadm-ha.conf" ] ||
          printf '%s\n' "$units/$service.service.d/kubeadm-ha.conf" \
            "/etc/$service"/{"$service".{cfg,conf},kubernetes-ca.crt,down-state,check.sh,check-node.sh,witnesses}
      done
      printf '%s\n' /etc/keepalived/{members,members.sh,neighbour.sh} "$units/kubeadm-ha-vrrp-members.service"
      echo /etc/sysctl.d/90-kubeadm-ha-virtual-ip.conf
      # The list of API servers is omitted, because it also changes between updates.
      printf '%s\n' /etc/kubeadm-ha/api-proxy/{haproxy.cfg,ca.crt} "$units/kubeadm-ha-api-proxy.service"
      ;;
  esac
}

# baseline_record GROUP…: copies the current files of each group. Call it only after a script has applied or verified
# all files of the group. Otherwise drift would become part of the baseline.
baseline_record() {
  local group file files
  for group; do
    files=()
    while read -r file; do [ ! -f "$file" ] || files+=("$file"); done < <(baseline_files "$group")
    rm -rf "$BASELINE/$group.new"
    (umask 077 && mkdir -p "$BASELINE/$group.new")
    [ "${#files[@]}" = 0 ] || (cd / && cp -p --parents -t "$BASELINE/$group.new" "${files[@]#/}")
    [ "$group" != runtime ] || [ ! -f "$STATE/started" ] || baseline_holds >"$BASELINE/$group.new/holds"
    rm -rf "${BASELINE:?}/$group"
    mv "$BASELINE/$group.new" "$BASELINE/$group"
  done
}

# Records the groups that have no baseline yet, as on a machine that an earlier version of kubeadm-ha set up.
baseline_complete() {
  local group
  for group in "${BASELINE_GROUPS[@]}"; do [ -d "$BASELINE/$group" ] || baseline_record "$group"; done
}

# Prints the packages that apt holds. With dnf, the holds are part of the repository files.
baseline_holds() {
  dpkg-query -W -f '${db:Status-Want} ${Package}\n' kube{adm,let,ctl} containerd{,.io} 2>/dev/null |
    sed -n 's/^hold //p' || true
}

# Prints one line per difference: "file PATH GROUP", "sysctl KEY" or "hold PACKAGE". Never prints a file's content.
baseline_drift() {
  local group file key value
  for group in "${BASELINE_GROUPS[@]}"; do
    [ ! -d "$BASELINE/$group" ] || while read -r file; do
      if ! cmp -s "$BASELINE/$group$file" "$file" || compgen -G "$BASELINE_REPAIRING/*$file*" >/dev/null; then
        echo "file $file $group"
      fi
    done < <(find "$BASELINE/$group" -mindepth 2 -type f -printf '/%P\n' | sort)
  done
  while read -r key _ value; do
    [[ $key != @(net|vm|kernel)* ]] || [ "$(sysctl -n "$key" 2>/dev/null)" = "$value" ] || echo "sysctl $key"
  done < <(cat "$BASELINE"/{kernel,balancer}/etc/sysctl.d/*.conf 2>/dev/null)
  [ ! -s "$BASELINE/runtime/holds" ] || grep -vxFf <(baseline_holds) "$BASELINE/runtime/holds" | sed 's/^/hold /' || true
}

# Prints hashes of this machine's settings, CAs and encryption keys. The baseline cannot reveal that the whole disk was
# rolled back, so the CLI compares these hashes with the Pulumi state (cli/lib/stack/applied.ts).
baseline_revision() {
  local ca=$PKI/ca.crt keys=${PKI%/*}/security/encryption.yaml name text
  [ ! -f "$STATE/applied" ] || sed 's/^/revision-settings /' "$STATE/applied"
  [ -f "$ca" ] || ca=$PKI/etcd/ca.crt
  {
    [ ! -f "$ca" ] || awk '{ gsub(/[ \r]/, "") } /^-----BEGIN/ { text = ""; next }
      /^-----END/ { print "ca|" text } { text = text $0 }' "$ca"
    [ ! -f "$keys" ] || awk '{ gsub(/"/, "") } $2 == "name:" { name = $3 }
      $1 == "secret:" { print "key " name "|" $2 } $2 == "identity:" { print "key identity|" }' "$keys"
  } | while IFS='|' read -r name text; do
    echo "revision-$name $(printf %s "$text" | sha256sum | cut -d' ' -f1)"
  done
}
