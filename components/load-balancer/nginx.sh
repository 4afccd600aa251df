#!/usr/bin/env bash
# Installs and configures NGINX on this machine. Sourced, never run.
load load-balancer/service shell/host/packages shell/host/selinux-mode shell/host/reload

# Installs NGINX and its stream module if they are missing, validates the new configuration, and allows its ports in
# SELinux.
nginx_prepare() {
  nginx -t -q -c "$INPUT/nginx.conf" >/dev/null 2>&1 || nginx_install
  logged load-balancer nginx -t -q -c "$INPUT/nginx.conf" ||
    fail "$(nginx -v 2>&1) rejects the configuration; nothing was changed"
  nginx_allow_ports
}

nginx_install() {
  local module=nginx-mod-stream
  ! command -v nginx >/dev/null || [ ! -e /usr/lib/nginx/modules/ngx_stream_module.so ] || return 0
  ! command -v apt-get >/dev/null || module=libnginx-mod-stream
  packages_install nginx "$module"
}

# In enforcing mode, SELinux allows NGINX to use only the standard web ports.
nginx_allow_ports() {
  local port
  selinux_enforces || return 0
  command -v semanage >/dev/null || packages_install policycoreutils-python-utils
  for port in 6443 8404 8405; do
    semanage port -a -t http_port_t -p tcp "$port" 2>/dev/null ||
      logged load-balancer semanage port -m -t http_port_t -p tcp "$port" ||
      fail "SELinux on $(hostname) prevents NGINX from using port $port" "" \
        "run 'semanage port -a -t http_port_t -p tcp $port' on that machine"
  done
  service_allow httpd_can_network_connect "NGINX from connecting to the API servers"
}

nginx_run() {
  reload_configure nginx "$INPUT/nginx.conf" /etc/nginx/nginx.conf
  cat >"$INPUT/nginx.service.conf" <<'UNIT'
[Unit]
StartLimitIntervalSec=0

[Service]
LimitNOFILE=65536
Restart=always
RestartSec=250ms
UNIT
  service_run nginx
}
