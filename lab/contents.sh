# shellcheck shell=bash
# Reads the contents of a bundle from the table that `kubeadm-ha bundle` also uses. Sourced.

# contents_of KEYWORD: prints the lines that start with KEYWORD, without that word and with all placeholders replaced.
contents_of() {
  sed -n "s/^$1 //p" "$CONTENTS" | sed "s/{kubernetes}/$KUBERNETES/g; s/{arch}/$ARCH/g; s/{etcd}/$ETCD/g
    s/{etcdImage}/$ETCD_IMAGE/g; s/{pause}/$PAUSE/g; s/{coredns}/$COREDNS/g; s/{flannel}/$FLANNEL/g
    s/{flannelPlugin}/$FLANNEL_PLUGIN/g; s/{kubeRouter}/$KUBE_ROUTER/g
    s/{registry}/$REGISTRY/g; s|{corednsRegistry}|$REGISTRY/coredns|g" |
    awk '{ gsub(/[{]version[}]/, $2); print }'
}

# contents_download DIR NAME...: downloads the binaries of these releases into DIR. Fails if a download fails.
contents_download() {
  local name release url sums
  for name in "${@:2}"; do
    read -ra release < <(contents_of release | grep "^$name ")
    url=${release[2]} sums=${release[2]%/*}/${release[3]}
    if ((${#release[@]} > 5)); then
      unpack "$1" "$url" "$sums" "${release[@]:5}" || return
    else
      download "$1" "$url" "$sums" || return
      chmod 755 "$1/$name"
    fi
  done
}

# contents_require BUNDLE: fails if the bundle lacks a binary.
contents_require() {
  local file
  for file in $(contents_of release | awk 'NF == 5 { print $5 "/" $1 }
    { for (i = 6; i <= NF; i++) { sub(/.*\//, "", $i); print $5 "/" $i } }' &&
    contents_of extract | awk '{ print $3 "/" $2 }'); do
    [[ -x $1/$file ]] || die "the bundle lacks $file, which ${CONTENTS#"$ROOT"/} lists; add it in lab/artifacts.sh"
  done
}
