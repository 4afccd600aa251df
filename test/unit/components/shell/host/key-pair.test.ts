import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

test.each([
  ["an API server", "rollout/certificates", "certificates_place_etcd", "apiserver-etcd-client", ""],
  ["an etcd member", "shell/etcd/member", "member_place_files", "peer", "etcd/"],
])(
  "the etcd certificate and key of %s match after an interruption at any rename",
  (_, library, place, name, folder) => {
    const { status, stdout, stderr } = shell(
      `pair=$PKI/${folder}${name}
     for ((last = 0; ; last++)); do
       rm -rf "$PKI" && mkdir -p "$PKI/etcd" && echo old >"$pair.crt" && echo old >"$pair.key"
       echo "$last" >"$there/renames"
       attempt ${place} 2>/dev/null
       echo "interrupted:" $(cat "$pair".{crt,key})
       [ "$attempted" != 0 ] || break
       echo 99 >"$there/renames"
       ${place}
       echo "resumed:" $(cat "$pair".{crt,key}) $(stat -c %a "$pair".{crt,key}) $(find "$PKI" -name '*.pair')
     done`,
      {
        libraries: [library],
        before: 'PKI=$there/pki; echo "$there/data" >"$INPUT/data-dir"',
        input: { [`pki/${name}.crt`]: "new\n", [`pki/${name}.key`]: "new\n", "pki/ca.crt": "", "kubeadm.yaml": "" },
        programs: {
          mv: `read -r left <$there/renames; ((left > 0)) && echo $((left - 1)) >$there/renames && exec /bin/mv "$@"`,
          // Only root can change the owner of the data directory.
          install: '[ "$1" = -d ] || exec /usr/bin/install "$@"',
        },
      },
    );
    expect(status, stderr).toBe(0);
    expect(new Set(stdout.match(/.+/g))).toEqual(
      new Set(["interrupted: old old", "interrupted: new new", "resumed: new new 644 600"]),
    );
  },
);
