# shellcheck shell=bash
# Builds the images of the lab's machines: Debian with systemd and sshd. Sourced.

# The Debian release and the folder in lab/ of each image. machine/ has the packages that a bundle does not contain.
# minimal-machine/ has only the prerequisites that the manual lists.
declare -A MACHINE_IMAGES=(
  ["debian-12"]="bookworm machine"
  ["debian-13"]="trixie machine"
  ["debian-13-minimal"]="trixie minimal-machine"
)

# machine_image [NAME]: prints the reference of an image.
# shellcheck disable=SC2086 # two words
machine_image() { echo "localhost/kubeadm-ha-machine:$(machine_key ${MACHINE_IMAGES[${1:-debian-12}]})"; }

# machine_images: prints the references of all images.
machine_images() {
  local name
  for name in "${!MACHINE_IMAGES[@]}"; do machine_image "$name"; done
}

# machine_build: builds the images that do not exist.
machine_build() {
  local name release folder base
  for name in "${!MACHINE_IMAGES[@]}"; do
    ! "$ENGINE" image inspect "$(machine_image "$name")" >/dev/null 2>&1 || continue
    read -r release folder <<<"${MACHINE_IMAGES[$name]}"
    base=docker.io/library/debian:$release
    if ! { registry registry-1.docker.io && "$ENGINE" pull -q "$base" >>"$LOG" 2>&1; }; then
      base=localhost/kubeadm-ha-debian:$release
      "$ENGINE" image inspect "$base" >/dev/null 2>&1 || debian_import "$base" "$release"
    fi
    say "building the machine image $name (1 min)"
    logged "$ENGINE" build --network host --build-arg "BASE=$base" -t "$(machine_image "$name")" \
      -f "$LAB/$folder/Containerfile" "$LAB/$folder"
  done
}

# debian_import REFERENCE RELEASE: creates a minimal Debian image with debootstrap, for use when Docker Hub is
# unreachable.
debian_import() {
  local root
  apt_install debootstrap debian-archive-keyring
  say "bootstrapping Debian $2 (1 min)"
  root=$(mktemp -d "$CACHE/tmp/XXXXXX")
  logged debootstrap --variant=minbase "$2" "$root/debian"
  tar -C "$root/debian" -c . | "$ENGINE" import - "$1" >>"$LOG" 2>&1 ||
    die "'$ENGINE import' failed; its output is in $LOG"
}

# in_machine SCRIPT: runs a bash script in a temporary container of the machine image, and prints its standard output.
in_machine() {
  "$ENGINE" run --rm --network host "$(machine_image)" bash -euo pipefail -c "$1" 2>>"$LOG" ||
    die "a command in a container of $(machine_image) failed; its output is in $LOG"
}
