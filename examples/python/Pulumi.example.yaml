# Copy to Pulumi.<stack>.yaml and put your own values in; then:
#   pulumi config set --secret sshPrivateKey < ~/.ssh/id_ed25519
config:
  python:controlPlanes:
    # hostKey: cat /etc/ssh/ssh_host_ecdsa_key.pub, on the machine itself
    - name: cp-1
      address: 192.0.2.11
      hostKey: ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBE3/TqNA8Kgj8V0/TwGrYurg5dpXnMuFH4253+hMWLKze4mQOnQOHuFy2nk6bnnVYOX3+b0FihKigEM+1vpGUQo=
    - name: cp-2
      address: 192.0.2.12
      hostKey: ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBECyRBEmQd143U+TtskZDdRuAJkZTVpEJXt++tbvn/RoPaHtoCRESMs0OqaI9dPv1zFNr+WArAvL8RWuyp6NwRQ=
    - name: cp-3
      address: 192.0.2.13
      hostKey: ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBDuvvwiIKi0QEzCTobhDP1BWO5PBSs0Ft5Ao6x0SeZAnJBRQmAZRmUUBQjpmwnauJsQ7c5vGXE4WsQw69sICrrs=
  python:loadBalancers:
    - name: lb-1
      address: 192.0.2.10
      hostKey: ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBDG8oCCU63gSalF7IGqIxzz6nsb3BMcDDRghLKzoIPAl8Avw6mjb8/OlQ2ymO1O/e/gK2NXefYNZ0Lf+2dvDq5k=
