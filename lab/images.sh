# shellcheck shell=bash
# Provides the container images of the control plane and the pod network as archives for `ctr images import`. Sourced.
# The images are pulled if the registries are reachable. Otherwise this script assembles each image from one static
# binary. kube-proxy, flannel and kube-router also get a layer with the packet filter tools. The images are minimal
# because importing them is the slowest part of preparing a machine.

REGISTRY=registry.k8s.io
FLANNEL_IMAGE=ghcr.io/flannel-io/flannel:v$FLANNEL
KUBE_ROUTER_IMAGE=docker.io/cloudnativelabs/kube-router:v$KUBE_ROUTER
COREDNS_BUILD=coredns-$COREDNS-$(key "$LAB/coredns")

images_can_be_pulled() { registry $REGISTRY && registry ghcr.io; }

# images_start_binaries: starts a job for each binary that the lab's own images need.
images_start_binaries() {
  job_start make_once "$CACHE/bin/kubernetes-images-$KUBERNETES" kubernetes_images_get
  job_start make_once "$CACHE/bin/$COREDNS_BUILD" coredns_get
  job_start make_once "$CACHE/bin/flannel-$FLANNEL" flannel_get
  job_start make_once "$CACHE/bin/flannel-plugin-$CNI_FLANNEL" flannel_plugin_get
  job_start make_once "$CACHE/bin/kube-router-$KUBE_ROUTER" kube_router_get
  job_start make_once "$CACHE/bin/pause-$(key "$LAB/pause")" pause_get
}

# images_make BUNDLE: creates images/{kubernetes,flannel,kube-router}.tar and cni/flannel. The CNI plugin is included
# here because upstream ships it in an image.
images_make() {
  local dir=$1/images name plugin path images
  read -r plugin path _ < <(contents_of extract)
  mapfile -t images < <(contents_of image | grep -vxF -e "$FLANNEL_IMAGE" -e "$KUBE_ROUTER_IMAGE")
  if images_can_be_pulled && images_pull "$dir/flannel.tar" "$FLANNEL_IMAGE" &&
    images_pull "$dir/kube-router.tar" "$KUBE_ROUTER_IMAGE" &&
    images_pull "$dir/kubernetes.tar" "${images[@]}" &&
    "$ENGINE" run --rm --network none "$plugin" cat "/$path" >"$1/cni/flannel" 2>>"$LOG"; then
    chmod 755 "$1/cni/flannel"
    return
  fi
  images_start_binaries
  jobs_await
  cp -lf "$CACHE/bin/flannel-plugin-$CNI_FLANNEL/flannel" "$1/cni"
  echo "container images and flannel's CNI plugin: assembled by the lab" >>"$1/SUBSTITUTES"
  apt_install zstd
  local work bin=$CACHE/bin servers=$CACHE/bin/kubernetes-images-$KUBERNETES
  work=$(mktemp -d "$CACHE/tmp/XXXXXX")
  mkdir "$work"/{kubernetes,flannel,kube-router}
  packet_filter_layer >"$work/packet-filter.tar"
  flannel_layer >"$work/flannel-tools.tar"
  for name in kube-apiserver kube-controller-manager kube-scheduler; do
    image "$work/kubernetes" "$REGISTRY/$name:v$KUBERNETES" "/usr/local/bin/$name" "$servers/$name"
  done
  image "$work/kubernetes" "$REGISTRY/kube-proxy:v$KUBERNETES" /usr/local/bin/kube-proxy "$servers/kube-proxy" \
    "$work/packet-filter.tar"
  image "$work/kubernetes" "$REGISTRY/etcd:$ETCD_IMAGE" /usr/local/bin/etcd "$bin/etcd-$ETCD/etcd"
  image "$work/kubernetes" "$REGISTRY/coredns/coredns:v$COREDNS" /coredns "$bin/$COREDNS_BUILD/coredns"
  image "$work/kubernetes" "$REGISTRY/pause:$PAUSE" /pause "$bin/pause-$(key "$LAB/pause")/pause"
  image "$work/flannel" "$FLANNEL_IMAGE" /opt/bin/flanneld "$bin/flannel-$FLANNEL/flanneld" \
    "$work"/{packet-filter,flannel-tools}.tar
  # Upstream's image also has BusyBox and the iptables wrapper.
  image "$work/kube-router" "$KUBE_ROUTER_IMAGE" /usr/local/bin/kube-router "$bin/kube-router-$KUBE_ROUTER/kube-router" \
    "$work"/{packet-filter,flannel-tools}.tar
  for name in kubernetes flannel kube-router; do archive "$work/$name" "$dir/$name.tar"; done
}

# images_pull ARCHIVE IMAGE...: pulls the images and saves them in ARCHIVE. Fails if any image cannot be pulled.
images_pull() {
  local image options=()
  for image in "${@:2}"; do
    say "pulling $image"
    if ! "$ENGINE" pull -q "$image" >>"$LOG" 2>&1; then
      say "cannot pull $image; see the end of $LOG"
      return 1
    fi
  done
  if [[ $ENGINE == podman ]]; then
    options=(--multi-image-archive --format docker-archive)
  elif docker save --help | grep -q -- --platform; then
    # With containerd's image store, Docker would list every platform in the index, but save the layers of only one.
    options=(--platform "linux/$ARCH")
  fi
  logged "$ENGINE" save "${options[@]}" -o "$1" "${@:2}"
}

# image LAYOUT REFERENCE ENTRYPOINT BINARY [LAYER...]: adds an image to an OCI image layout. The image contains the
# LAYERs, and BINARY at the path ENTRYPOINT. Layers are compressed with zstd, which reduces them to a quarter of the
# size and makes the import 25 % faster. IMAGE_CMD, if set, is the entrypoint's default argument.
image() {
  local layout=$1 reference=$2 entrypoint=$3 work layer diff_ids=() layers=() config type=application/vnd.oci.image
  work=$(mktemp -d "$CACHE/tmp/XXXXXX")
  install -D -m 755 "$4" "$work/root$entrypoint"
  chmod -R u=rwX,go=rX "$work/root"
  deterministic_tar -C "$work/root" -cf "$work/layer.tar" .
  for layer in "${@:5}" "$work/layer.tar"; do
    diff_ids+=("\"sha256:$(sha256sum "$layer" | cut -d' ' -f1)\"")
    layers+=("$(zstd -q -c "$layer" | blob "$layout" $type.layer.v1.tar+zstd)")
  done
  config=$(printf '{"architecture":"%s","os":"linux","config":{"Env":["PATH=%s"],"Entrypoint":["%s"]%s},%s[%s]}}' \
    "$ARCH" /opt/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$entrypoint" "${IMAGE_CMD:+,\"Cmd\":[\"$IMAGE_CMD\"]}" \
    '"rootfs":{"type":"layers","diff_ids":' "$(joined "${diff_ids[@]}")" | blob "$layout" $type.config.v1+json)
  printf '{"schemaVersion":2,"mediaType":"%s.manifest.v1+json","config":%s,"layers":[%s]}' $type "$config" \
    "$(joined "${layers[@]}")" |
    blob "$layout" $type.manifest.v1+json "{\"io.containerd.image.name\":\"$reference\"}" >>"$layout/manifests"
}

# blob LAYOUT MEDIA-TYPE [ANNOTATIONS]: stores standard input under its digest; prints its descriptor.
blob() {
  local file digest
  mkdir -p "$1/blobs/sha256"
  file=$(mktemp "$1/blobs/XXXXXX")
  cat >"$file"
  chmod 644 "$file"
  digest=$(sha256sum "$file" | cut -d' ' -f1)
  mv "$file" "$1/blobs/sha256/$digest"
  printf '{"mediaType":"%s","digest":"sha256:%s","size":%s%s}\n' "$2" "$digest" \
    "$(stat -c %s "$1/blobs/sha256/$digest")" "${3:+,\"annotations\":$3}"
}

# archive LAYOUT FILE: writes the layout's index, and packs the layout into the tar archive FILE.
archive() {
  local manifests
  mapfile -t manifests <"$1/manifests"
  printf '{"schemaVersion":2,"manifests":[%s]}' "$(joined "${manifests[@]}")" >"$1/index.json"
  echo '{"imageLayoutVersion":"1.0.0"}' >"$1/oci-layout"
  deterministic_tar -C "$1" -cf "$2" oci-layout index.json blobs
}

joined() { local IFS=, && echo "$*"; }

deterministic_tar() { tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner "$@"; }

# packet_filter_layer: writes an image layer with the packet filter tools to standard output (see packet-filter.sh).
packet_filter_layer() { in_machine "$(<"$LAB/packet-filter.sh")"; }

# flannel_layer: writes an image layer with the additional tools of upstream's flannel image to standard output.
flannel_layer() { in_machine "wrapper=$(base64 -w 0 "$LAB/flannel/iptables-wrapper.sh"); $(<"$LAB/flannel/layer.sh")"; }

kubernetes_images_get() {
  say "building the Kubernetes servers $KUBERNETES"
  kubernetes_build "$1" kube-{apiserver,controller-manager,scheduler,proxy}
}

coredns_get() {
  local version=$COREDNS
  # Some Go proxies do not serve the versions of the older Kubernetes releases, so the lab builds their next patch.
  case $version in 1.13.1) version=1.13.2 ;; 1.14.2) version=1.14.3 ;; esac
  say "building CoreDNS $version"
  GO_MAIN=$LAB/coredns/main.go go_build "$1" github.com/coredns/coredns "v$version" coredns=.
}

# flannel_get DIR: builds flannel with only the VXLAN backend, which kubeadm-ha configures. The other backends need a C
# compiler, and modules that some Go proxies do not serve.
flannel_get() {
  local module=github.com/flannel-io/flannel main
  say "building flannel $FLANNEL"
  main=$(go_source $module "v$FLANNEL")/main.go
  sed -i '\#_ ".*/pkg/backend/#{/vxlan/!d}' "$main"
  GO_MAIN=$main go_build "$1" $module "v$FLANNEL" flanneld=.
}

flannel_plugin_get() {
  local module=github.com/containernetworking/plugins
  go_build "$1" $module "v$CNI_FLANNEL" flannel=$module/plugins/meta/flannel
}

kube_router_get() {
  local module=github.com/cloudnativelabs/kube-router/v2
  say "building kube-router $KUBE_ROUTER"
  GO_LDFLAGS="-X $module/pkg/version.Version=v$KUBE_ROUTER" \
    go_build "$1" $module "v$KUBE_ROUTER" kube-router=$module/cmd/kube-router
}

pause_get() {
  go_compile build -trimpath -ldflags '-s -w' -o "$1/pause" "$LAB/pause/pause.go"
}
