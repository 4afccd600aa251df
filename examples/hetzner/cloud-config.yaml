#cloud-config
# The provider attaches the private network after the server has started, and cloud-init can miss that interface.
# This service starts DHCP on it if the image has not configured it after 30 seconds.
write_files:
  - path: /usr/local/sbin/private-network
    permissions: "0755"
    content: |
      #!/bin/sh
      for second in $(seq 30); do
        [ -z "$(ip -o address show to 10.0.0.0/16)" ] || exit 0
        sleep 1
      done
      # eth0 is the public interface. If no other interface exists yet, systemd starts this script again.
      interface=$(ls -d /sys/class/net/*/device | cut -d/ -f5 | grep -vx eth0) || exit 1
      exec dhcpcd --nobackground --ipv4only --nogateway --nohook resolv.conf "$interface"
  - path: /etc/systemd/system/private-network.service
    content: |
      [Unit]
      Description=DHCP for the private network
      After=network.target

      [Service]
      ExecStart=/usr/local/sbin/private-network
      Restart=on-failure

      [Install]
      WantedBy=multi-user.target
runcmd:
  - systemctl enable --now private-network.service
