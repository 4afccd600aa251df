#!/usr/bin/env bash
# Starts the README's three machines with KVM on a disposable GitHub runner, and adds them to ~/.ssh/known_hosts.
#
#   first-run-machines.sh IMAGE_URL
#
# cloud-init sets only the host name, the address and the user, so the machines keep the image's packages.
set -euo pipefail

DISKS=/var/lib/libvirt/images

create_network() {
  cat >network.xml <<XML
<network>
  <name>first-run</name>
  <forward mode="nat"/>
  <ip address="192.0.2.1" prefix="24"/>
</network>
XML
  sudo virsh net-create network.xml
}

# start_machine NUMBER
start_machine() {
  local name=cp-$1 mac=52:54:00:00:02:1$1
  # Ubuntu already has a group named admin, so useradd could not create the user's own group.
  cat >user-data <<YAML
#cloud-config
users:
  - name: admin
    primary_group: users
    shell: /bin/bash
    sudo: ALL=(ALL) NOPASSWD:ALL
    ssh_authorized_keys: ["$(cat ~/.ssh/id_ed25519.pub)"]
YAML
  printf '%s\n' "instance-id: $name" "local-hostname: $name" >meta-data
  cat >network-config <<YAML
version: 2
ethernets:
  eth0:
    match: { macaddress: "$mac" }
    set-name: eth0
    addresses: [192.0.2.1$1/24]
    routes: [{ to: 0.0.0.0/0, via: 192.0.2.1 }]
    nameservers: { addresses: [192.0.2.1] }
YAML
  sudo cloud-localds --network-config network-config "$DISKS/$name-seed.img" user-data meta-data
  sudo qemu-img create -f qcow2 -F qcow2 -b "$DISKS/base.qcow2" "$DISKS/$name.qcow2" 30G
  # Rocky 10 needs x86-64-v3, which QEMU's default CPU lacks. The disks ignore fsync, because three etcd members share
  # the runner's disk.
  sudo virt-install --name "$name" --virt-type kvm --cpu host-passthrough --vcpus 2 --memory 3072 --osinfo linux2022 \
    --import --disk "$DISKS/$name.qcow2,bus=virtio,cache=unsafe" --disk "$DISKS/$name-seed.img,bus=virtio,readonly=on" \
    --network "network=first-run,model=virtio,mac=$mac" \
    --serial "pty,log.file=/var/log/libvirt/qemu/$name-console.log" \
    --graphics vnc --noautoconsole
}

# await_machine NUMBER: waits until cloud-init has finished.
await_machine() {
  local end=$((SECONDS + 300))
  until ssh -o BatchMode=yes -o ConnectTimeout=5 -o StrictHostKeyChecking=accept-new "admin@192.0.2.1$1" \
    sudo test -f /var/lib/cloud/instance/boot-finished; do
    if [ "$SECONDS" -ge "$end" ]; then
      echo "::error::cp-$1 did not finish booting within 300 s. The last step of this job shows its console."
      exit 1
    fi
    sleep 5
  done
}

main() {
  local i
  cd "${RUNNER_TEMP:?this script runs only on a GitHub runner}"
  sudo apt-get update
  sudo apt-get install --yes --no-install-recommends cloud-image-utils dnsmasq-base libvirt-clients \
    libvirt-daemon-system qemu-system-x86 qemu-utils virtinst
  sudo curl -fsSL --retry 3 -o "$DISKS/base.qcow2" "$1"
  install -d -m 0700 ~/.ssh
  ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
  create_network
  for i in 1 2 3; do start_machine "$i"; done
  for i in 1 2 3; do await_machine "$i"; done
}

main "$@"
