#!/usr/bin/env bash
# Replaces each leaf certificate on a lab machine with an expired copy. Needs the CAs and their keys in /tmp/ca.
set -euo pipefail

# expired CA: prints an expired copy of the certificate on standard input.
expired() {
  local ca=/tmp/ca/$1 old=/tmp/ca/old
  cat >"$old"
  openssl x509 -in "$old" -noout -pubkey >"$old.pub"
  openssl x509 -in "$old" -x509toreq -key "$ca.key" -copy_extensions copyall |
    openssl x509 -req -CA "$ca.crt" -CAkey "$ca.key" -force_pubkey "$old.pub" -copy_extensions copyall -days 0
}

shopt -s nullglob
for file in /etc/kubernetes/{pki/{,etcd/}*.crt,*.conf} /var/lib/kubelet/pki/kubelet-*.pem; do
  case $file in
    *ca.crt | */kubelet.conf) continue ;;
    *.conf)
      data=$(sed -n 's/^ *client-certificate-data: //p' "$file" | base64 -d | expired ca | base64 -w0)
      text=$(sed "s|\(client-certificate-data: \).*|\1$data|" "$file")
      ;;
    *.pem) text=$(expired ca <"$file" && openssl pkey -in "$file") ;;
    *etcd*) text=$(expired etcd-ca <"$file") ;;
    *front-proxy*) text=$(expired front-proxy-ca <"$file") ;;
    *) text=$(expired ca <"$file") ;;
  esac
  echo "$text" >"$file"
done
rm -r /tmp/ca
