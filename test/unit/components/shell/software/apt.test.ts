import { describe, expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";
import { shell } from "../../../../support/shell/shell";

const url = "https://pkgs.k8s.io/core:/stable:/v1.36/deb/";
const key = "AAAA";
/** A fake gpg that reports the content of a keyring file as its fingerprint. */
const gpg = 'for file; do :; done\nprintf "pub:\\nfpr:::::::::%s:\\n" "$(cat "$file")"\n';

/** Selects the keyring for the repository on a machine that has these apt sources. */
function keyring(sources: Record<string, string>) {
  const { status, stdout, stderr } = shell(
    `APT_SOURCES=$INPUT/sources.list.d APT_LIST=$INPUT/sources.list
     printf AAAA >$there/theirs.gpg; printf BBBB >$there/other.gpg
     for file in $APT_SOURCES/* $APT_LIST; do [ ! -f "$file" ] || sed -i "s|THERE|$there|" "$file"; done
     software_apt_keyring ${url} ${key} OURS | sed "s|$there|THERE|"; exit \${PIPESTATUS[0]}`,
    { libraries: ["shell/software/packages"], input: sources, programs: { gpg } },
  );
  return { status, keyring: stdout.trim(), stderr };
}

const oneLine = (options: string) => `# deb ${url} /\ndeb ${options}https://pkgs.k8s.io/core:/stable:/v1.36/deb /\n`;
const stanza = (more: string) => `Types: deb\nURIs: ${url}\nSuites: /\n${more}`;

describe("the keyring of the Kubernetes apt repository", () => {
  test.each([
    ["no apt sources", {}],
    [
      "a source for a different repository",
      { "sources.list": "deb [signed-by=/k.gpg] http://deb.debian.org/debian bookworm main\n" },
    ],
    [
      "a source for a different minor version",
      { "sources.list.d/a.list": `deb [signed-by=/k.gpg] ${url.replace("1.36", "1.35")} /\n` },
    ],
    ["a commented-out source", { "sources.list.d/a.list": `# deb [signed-by=/k.gpg] ${url} /\n` }],
    ["a disabled source", { "sources.list.d/a.sources": stanza("Signed-By: THERE/other.gpg\nEnabled: no\n") }],
    [
      "kubeadm-ha's own source",
      { "sources.list.d/kubeadm-ha-kubernetes.sources": stanza("Signed-By: /etc/apt/keyrings/x\n") },
    ],
  ])("is kubeadm-ha's keyring if the machine has %s", (_, sources) => {
    expect(keyring(sources)).toEqual({ status: 0, keyring: "OURS", stderr: "" });
  });

  test.each([
    ["a .list file", { "sources.list.d/kubernetes.list": oneLine("[arch=amd64 signed-by=THERE/theirs.gpg] ") }],
    ["sources.list", { "sources.list": oneLine("[signed-by=THERE/theirs.gpg] ") }],
    [
      "a .sources file",
      { "sources.list.d/k8s.sources": `${stanza("Signed-By: THERE/theirs.gpg\n")}\n${stanza("Enabled: no\n")}` },
    ],
  ])("is the existing keyring if %s already defines the repository with the same key", (_, sources) => {
    expect(keyring(sources)).toEqual({ status: 0, keyring: "THERE/theirs.gpg", stderr: "" });
  });

  test.each([
    ["a different key", oneLine("[signed-by=THERE/other.gpg] "), "other.gpg"],
    ["a missing keyring file", oneLine("[signed-by=/nowhere.gpg] "), "/nowhere.gpg"],
    ["no keyring", oneLine(""), "keyring: none"],
  ])("fails if an existing source has %s, because the conflict would break apt", (_, line, found) => {
    const { status, stderr } = keyring({ "sources.list.d/kubernetes.list": line });
    expect(status).toBe(1);
    expect(stderr).toMatch(/sources\.list\.d\/kubernetes\.list .*already defines/);
    expect(stderr).toContain(found);
    expect(stderr).toMatch(new RegExp(`expected: .*key ${key}`));
  });
});

test("a rollback installs the previous minor version from the repository of that version", () => {
  const machine = new Elsewhere({
    "dpkg-query": "echo installed 9.9.9",
    curl: 'while [ "$1" != -o ]; do shift; done; echo downloaded >"$2"',
    gpg: `case $* in *--show-keys*) printf 'pub:\\nfpr:::::::::${key}:\\n' ;; *--export*) echo exported ;; esac`,
  });
  machine.input("versions", "containerd 1.7.1\nkubeadm 1.36.5-1.1\nkubelet 1.36.5-1.1\n");
  const { status, stderr } = machine.run(
    ["shell/software/packages"],
    `WORK=$INPUT PACKAGES=apt KUBERNETES_REPOSITORY=https://packages.test KUBERNETES_KEY=${key}
     software_packages_restore "$INPUT/versions"`,
  );
  expect(status, stderr).toBe(0);
  expect(machine.content("/etc/apt/sources.list.d/kubeadm-ha-kubernetes.sources")).toContain(
    "URIs: https://packages.test/v1.36/deb/\n",
  );
  expect(machine.read("calls").match(/^apt-get .*/gm)).toEqual([
    expect.stringMatching(/ update .*kubeadm-ha-kubernetes\.sources/),
    expect.stringMatching(
      / install .*--allow-downgrades containerd=1\.7\.1 kubeadm=1\.36\.5-1\.1 kubelet=1\.36\.5-1\.1$/,
    ),
  ]);
});

test("reports whether the package or only the requested version is unavailable", () => {
  const newest = (madison: string) =>
    shell("software_apt_newest kubeadm 1.36.3", {
      libraries: ["shell/software/packages"],
      programs: { "apt-cache": madison, dpkg: "exit 1" },
    }).stderr;
  expect(newest("exit 0")).toMatch(/expected: .*repository .*kubeadm\n/);
  expect(newest('echo " kubeadm | 1.36.2-1.1 | https://x  Packages"')).toMatch(/expected: .* 1\.36\.2-1\.1\n/);
});

test.each(["containerd containerd.io 1.36", "kubernetes 1.36.2"])(
  "installs %s with empty package lists and an interrupted dpkg",
  (what) => {
    const { status, stderr } = shell(`PACKAGES=apt; software_apt_install_${what}`, {
      libraries: ["shell/software/packages"],
      programs: {
        "apt-get": 'if [[ $* == *" update" ]]; then touch $there/lists; else [ -e $there/lists ]; fi',
        "apt-cache": 'echo "$2 | 1.36.2-1.1 | https://x Packages"',
        "apt-mark": "",
        dpkg: "if [ $1 = --audit ]; then echo unconfigured; else [[ $* == *--force-confold* ]]; fi",
      },
    });
    expect(status, stderr).toBe(0);
  },
);
