import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/**
 * Runs bash `lines`, then installs `files` as containerd's registry configuration. Prints "differs" or "same" before
 * and after the installation, and then lists the installed files.
 */
const place = (files: Record<string, string>, lines = "") =>
  shell(
    `CONTAINERD_CERTS=$there/hosts CONTAINERD_DROP_IN=$there/proxy.conf
     software_put() { { [ "$2" != /etc/containerd/config.toml ] || return 0; } && { is_in_place "$@" || write_atomic "$@"; }; }
     ${lines}
     containerd_hosts_differ && echo differs || echo same
     containerd_place "$INPUT/config.toml"
     containerd_hosts_differ && echo differs || echo same
     cd "$there/hosts"; find . -mindepth 1 -printf '%P\\n' | sort | while read -r file; do
       [ -d "$file" ] || echo "$file $(stat -c %a "$file") $(head -n 1 "$file")"; done
     find . -mindepth 1 -type d -empty`,
    {
      libraries: ["shell/software/containerd"],
      input: Object.fromEntries(Object.entries(files).map(([name, text]) => [`software/certs.d/${name}`, text])),
      before: `mkdir -p "$INPUT/software" "$there/hosts"; echo >"$INPUT/config.toml"`,
    },
  );

const file = (path: string, text = "old") =>
  `mkdir -p "$(dirname "$there/hosts/${path}")"; echo ${text} >"$there/hosts/${path}"`;
/** Returns bash code that creates a registry mirror as version 0.1 did. Its state file listed names, not paths. */
const former = (name: string) => `${file(`${name}/hosts.toml`)}; echo ${name} >>"$STATE/mirrors"`;
const recorded = (path: string) => `${file(path)}; echo ${path} >>"$STATE/mirrors"`;

test("writes new and changed mirrors, and then reports no difference", () => {
  const { stdout, stderr } = place(
    { "docker.io/hosts.toml": "new\n", "ghcr.io/hosts.toml": "old\n" },
    former("docker.io"),
  );
  expect(stdout, stderr).toBe("differs\nsame\ndocker.io/hosts.toml 644 new\nghcr.io/hosts.toml 644 old\n");
});

test("deletes a mirror that is no longer configured, and keeps a mirror that the user added", () => {
  const { stdout, stderr } = place({}, `${former("ghcr.io")}; ${file("quay.io/hosts.toml", "own")}`);
  expect(stdout, stderr).toBe("differs\nsame\nquay.io/hosts.toml 644 own\n");
});

test("reports no difference if the mirrors are unchanged", () => {
  expect(place({ "ghcr.io/hosts.toml": "old\n" }, former("ghcr.io")).stdout).toMatch(/^same\nsame\n/);
});

test("deletes a CA file if the CA or its registry is removed, and keeps a CA file that the user added", () => {
  const both = `${recorded("a.test:5000/ca.crt")}; ${recorded("a.test:5000/hosts.toml")}
    ${recorded("b.test/hosts.toml")}; ${recorded("b.test/ca.crt")}; ${file("b.test/theirs.crt", "own")}`;
  const { stdout, stderr } = place({ "b.test/hosts.toml": "old\n" }, both);
  expect(stdout, stderr).toBe("differs\nsame\nb.test/hosts.toml 644 old\nb.test/theirs.crt 644 own\n");
});

test("makes a file with credentials readable only by root, even if it already exists", () => {
  const login = "[header]\n  Authorization = 'Basic eDp5'\n";
  const readable = `mkdir -p "$there/hosts/a.test"; cp "$INPUT/software/certs.d/a.test/hosts.toml" "$there/hosts/a.test"
    chmod 644 "$there/hosts/a.test/hosts.toml"`;
  const { stdout, stderr } = place({ "a.test/hosts.toml": login, "a.test/ca.crt": "CA\n" }, readable);
  expect(stdout, stderr).toBe("differs\nsame\na.test/ca.crt 644 CA\na.test/hosts.toml 600 [header]\n");
});

test("writes a CA file before the hosts.toml that refers to it, and deletes it after that hosts.toml", () => {
  const order = `write_atomic() { echo "put \${2#"$there/hosts/"}"; command install -D -m "$3" "$1" "$2"; }
    rm() { echo "rm \${2#"$there/hosts/"}"; command rm "$@"; }`;
  const { stdout } = place(
    { "a.test/hosts.toml": "new\n", "z.test/ca.crt": "CA\n", "z.test/hosts.toml": "new\n" },
    `${recorded("b.test/ca.crt")}; ${recorded("b.test/hosts.toml")}; ${order}`,
  );
  const steps = stdout.split("\n").filter((line) => /^(put|rm) .*\.(crt|toml)$/.test(line));
  expect(steps).toEqual([
    "put z.test/ca.crt",
    "put a.test/hosts.toml",
    "put z.test/hosts.toml",
    "rm b.test/hosts.toml",
    "rm b.test/ca.crt",
  ]);
});

test.each([
  ["echo registry.k8s.io/pause:3.11", 0, "sandbox = 'mirror.test/pause:3.11'\n"],
  ["false", 1, ""],
])("gets the pause tag of an untested version from kubeadm (%s)", (kubeadm, status, stdout) => {
  const result = shell(
    'containerd_configure() { cat "$1"; exit; }; containerd_place "$INPUT/software/containerd-3.toml"',
    {
      libraries: ["shell/software/containerd"],
      input: { "software/containerd-3.toml": "sandbox = 'mirror.test/pause:kubeadm-default'\n" },
      programs: { kubeadm },
    },
  );
  expect(result).toMatchObject({ status, stdout });
});
