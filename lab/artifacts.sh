# shellcheck shell=bash
# Builds the bundle that machines install from: binaries, CNI plugins, image archives, and their checksums. Sourced.

CNI=cni-$CNI_PLUGINS

# bundle_start_binaries: starts a job for each upstream project that the bundle needs. The binaries of one project and
# version are downloaded or built once, and linked into every bundle that holds them.
bundle_start_binaries() {
  ! bundle_path >/dev/null || return 0
  say "getting the binaries for Kubernetes $KUBERNETES (1 min if they can be downloaded, else about 25 min)"
  job_start make_once "$CACHE/bin/kubernetes-$KUBERNETES" kubernetes_get
  job_start make_once "$CACHE/bin/etcd-$ETCD" etcd_get
  job_start make_once "$CACHE/bin/containerd-$CONTAINERD" containerd_get
  job_start make_once "$CACHE/bin/$CNI" cni_get
  images_can_be_pulled || images_start_binaries
}

# bundle_ensure: creates the bundle if it is not cached. Needs the binaries and the machine image.
bundle_ensure() {
  local content
  bundle_path >/dev/null && return
  rm -rf "$CACHE/bundle/new"
  make_once "$CACHE/bundle/new" bundle_make
  content=$(sha256sum "$CACHE/bundle/new/SHA256SUMS" | cut -c1-12)
  [[ -e $CACHE/bundle/$content ]] || mv -T "$CACHE/bundle/new" "$CACHE/bundle/$content"
  rm -rf "$CACHE/bundle/new"
  ln -sfn "$content" "$CACHE/bundle/$(bundle_key)"
}

# bundle_make DIR: assembles the bundle in DIR. The file SUBSTITUTES lists the parts that are not upstream releases.
bundle_make() {
  local dir=$1 set
  say "assembling the bundle for Kubernetes $KUBERNETES (20 s)"
  mkdir "$dir/bin" "$dir/cni" "$dir/images"
  for set in kubernetes-$KUBERNETES etcd-$ETCD containerd-$CONTAINERD; do
    cp -l "$CACHE/bin/$set"/* "$dir/bin"
  done
  cp -l "$CACHE/bin/$CNI"/* "$dir/cni"
  built_here "$CACHE/bin"/{"kubernetes-$KUBERNETES","etcd-$ETCD","containerd-$CONTAINERD","$CNI"} >"$dir/SUBSTITUTES"
  debian_get | tar -x -C "$dir/bin"
  images_make "$dir"
  contents_require "$dir"
  (cd "$dir" && find bin cni images -type f | LC_ALL=C sort | xargs sha256sum >SHA256SUMS)
}

kubernetes_get() {
  local binaries=(kubeadm kubelet kubectl)
  contents_download "$1" "${binaries[@]}" && return
  say "building kubeadm, kubelet and kubectl $KUBERNETES"
  kubernetes_build "$1" "${binaries[@]}"
}

# kubernetes_build DIR BINARY...: builds from the Go module. BINARY is a name in cmd/, or NAME=PACKAGE. The module's
# go.mod refers to libraries in ./staging, which it does not contain, so this build uses their published versions.
kubernetes_build() {
  local version=k8s.io/component-base/version staging targets
  staging=$(go_module_file k8s.io/kubernetes "v$KUBERNETES_MODULE")
  mapfile -t targets < <(printf '%s\n' "${@:2}" | sed '/=/!s#.*#&=k8s.io/kubernetes/cmd/&#')
  GO_REPLACE=$(awk -v version="v0.${KUBERNETES_MODULE#1.}" \
    '$2 == "=>" && $3 ~ /^\.\/staging\// { print "replace", $1, "=>", $1, version }' "$staging") \
  GO_LDFLAGS="-X $version.gitVersion=v$KUBERNETES -X $version.gitTreeState=clean" \
    go_build "$1" k8s.io/kubernetes "v$KUBERNETES_MODULE" "${targets[@]}"
}

etcd_get() {
  local module=go.etcd.io/etcd
  contents_download "$1" etcd && return
  say "building etcd $ETCD"
  go_build "$1" $module/server/v3 "v$ETCD" etcd=$module/server/v3
  go_build "$1" $module/etcdctl/v3 "v$ETCD" etcdctl=$module/etcdctl/v3
  go_build "$1" $module/etcdutl/v3 "v$ETCD" etcdutl=$module/etcdutl/v3
}

containerd_get() {
  local module=github.com/containerd/containerd/v2
  contents_download "$1" containerd && return
  say "building containerd $CONTAINERD"
  GO_LDFLAGS="-X $module/version.Version=v$CONTAINERD" go_build "$1" $module "v$CONTAINERD" \
    {containerd=$module/cmd/containerd,containerd-shim-runc-v2=$module/cmd/containerd-shim-runc-v2,ctr=$module/cmd/ctr}
}

cni_get() {
  local module=github.com/containernetworking/plugins
  if ! contents_download "$1" cni; then
    say "building CNI plugins $CNI_PLUGINS"
    go_build "$1" $module "v$CNI_PLUGINS" {bridge=$module/plugins/main/bridge,loopback=$module/plugins/main/loopback} \
      {host-local=$module/plugins/ipam/host-local,portmap=$module/plugins/meta/portmap}
  fi
}

# debian_get: writes a tar archive to standard output with runc, and with age and rclone for backups. They come from the
# machines' Debian release, because they are linked against its libraries.
debian_get() {
  # shellcheck disable=SC2016 # expanded by the shell in the container
  in_machine 'cd "$(mktemp -d)" && { apt-get update && apt-get download runc age rclone; } >&2 &&
    for package in *.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x --wildcards "./usr/*bin/*"; done &&
    mkdir all && mv usr/sbin/runc usr/bin/{age,age-keygen,rclone} all && cd all && tar -c *'
}
