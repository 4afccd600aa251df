#!/usr/bin/env bash
# Finds the files that override kubeadm-ha's kernel settings. Sourced, never run. It uses no other library, because
# `kubeadm-ha status` sends only this file to the machine.

# sysctl_overrides: reads our settings from standard input. Prints "KEY FILE" for each setting that a boot or
# `sysctl --system` would leave with a different value.
sysctl_overrides() {
  local file files=()
  local -A named=()
  # Of the files with the same name, only the last in this list counts. See sysctl.d(5).
  for file in /usr/lib/sysctl.d/*.conf /usr/local/lib/sysctl.d/*.conf /run/sysctl.d/*.conf /etc/sysctl.d/*.conf; do
    [[ ! ${file##*/} > 90-kubeadm-ha.conf ]] || named[${file##*/}]=$file
  done
  while read -r file; do
    [ -z "$file" ] || [ ! -f "${named[$file]}" ] || files+=("${named[$file]}")
  done < <(printf '%s\n' "${!named[@]}" | LC_ALL=C sort)
  [ ! -f /etc/sysctl.conf ] || files+=(/etc/sysctl.conf)
  awk -F= 'NF < 2 || /^[ \t]*[#;]/ { next }
    { gsub(/[ \t\r]/, ""); key = $1; sub(/^-/, "", key); gsub("/", ".", key) }
    key == "net.ipv4.conf.all.forwarding" { key = "net.ipv4.ip_forward" }
    !later { wanted[key] = $2; next }
    key in wanted { file[key] = $2 == wanted[key] ? "" : FILENAME }
    END { for (key in file) if (file[key] != "") print key, file[key] }' - later=1 "${files[@]}"
}

# Prints "override KEY FILE" for the settings that are installed on this machine.
sysctl_describe() {
  { cat /etc/sysctl.d/90-kubeadm-ha{,-virtual-ip}.conf 2>/dev/null || true; } | sysctl_overrides | sed 's/^/override /'
}
