import { expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

const libraries = ["shell/software/containerd"];
const certs = "/etc/containerd/certs.d";

/**
 * Installs `wanted` as containerd's registry configuration, on a machine that has the files `present`. `recorded` is
 * the content of kubeadm-ha's state file. Version 0.1 listed registry names there, and later versions list paths.
 */
function place(wanted: Record<string, string>, present: Record<string, string>, recorded: string[] = []) {
  const machine = new Elsewhere({ sync: "", mv: 'command -p mv "$@"', rm: 'command -p rm "$@"' });
  for (const [path, text] of Object.entries(wanted)) machine.input(`software/certs.d/${path}`, text);
  for (const [path, text] of Object.entries(present)) machine.write(`${certs}/${path}`, text);
  machine.write("/var/lib/kubeadm-ha/mirrors", recorded.map((line) => `${line}\n`).join(""));
  machine.input("software/containerd-3.toml", "version = 3\n");
  const compare = "containerd_hosts_differ && echo differs || echo same";
  const lines = `${compare}; containerd_place "$INPUT/software/containerd-3.toml"; ${compare}`;
  const { status, stdout, stderr } = machine.run(libraries, lines);
  expect(status, stderr).toBe(0);
  const changes = machine.read("calls").matchAll(new RegExp(`^(mv|rm) .* ${machine.root}${certs}/(\\S+)$`, "gm"));
  return {
    /** The result of the comparison before and after the installation. */
    compared: stdout.trim().split("\n"),
    registries: machine.below(certs).filter((path) => !path.includes("/")),
    files: machine
      .files()
      .flatMap((file) => (file.startsWith(certs) ? file.slice(certs.length + 1).split("|")[0] : [])),
    changes: [...changes].map(([, binary, path]) => `${binary} ${path}`),
  };
}

const old = (...paths: string[]) => Object.fromEntries(paths.map((path) => [path, "old\n"]));
const compared = ["differs", "same"];

test("writes new and changed mirrors, and then reports no difference", () => {
  const wanted = { "docker.io/hosts.toml": "new\n", "ghcr.io/hosts.toml": "old\n" };
  expect(place(wanted, old("docker.io/hosts.toml"), ["docker.io"])).toMatchObject({
    compared,
    files: ["docker.io/hosts.toml 644 new", "ghcr.io/hosts.toml 644 old"],
  });
});

test("deletes a mirror that is no longer configured, and keeps a mirror that the user added", () => {
  expect(place({}, old("ghcr.io/hosts.toml", "quay.io/hosts.toml"), ["ghcr.io"])).toMatchObject({
    compared,
    registries: ["quay.io"],
    files: ["quay.io/hosts.toml 644 old"],
  });
});

test("reports no difference if the mirrors are unchanged", () => {
  const files = old("ghcr.io/hosts.toml");
  expect(place(files, files, ["ghcr.io"])).toMatchObject({ compared: ["same", "same"], changes: [] });
});

test("deletes a CA file if the CA or its registry is removed, and keeps a CA file that the user added", () => {
  const recorded = ["a.test:5000/ca.crt", "a.test:5000/hosts.toml", "b.test/hosts.toml", "b.test/ca.crt"];
  expect(place(old("b.test/hosts.toml"), old(...recorded, "b.test/theirs.crt"), recorded)).toMatchObject({
    compared,
    registries: ["b.test"],
    files: ["b.test/hosts.toml 644 old", "b.test/theirs.crt 644 old"],
  });
});

test("makes a file with credentials readable only by root, even if it already exists", () => {
  const login = { "a.test/hosts.toml": "[header]\n  Authorization = 'Basic eDp5'\n" };
  expect(place({ ...login, "a.test/ca.crt": "CA\n" }, login)).toMatchObject({
    compared,
    files: ["a.test/ca.crt 644 CA", "a.test/hosts.toml 600 [header]"],
  });
});

test("writes a CA file before the hosts.toml that refers to it, and deletes it after that hosts.toml", () => {
  const recorded = ["b.test/ca.crt", "b.test/hosts.toml"];
  const { changes } = place(old("a.test/hosts.toml", "z.test/ca.crt", "z.test/hosts.toml"), old(...recorded), recorded);
  expect(changes).toEqual([
    "mv z.test/ca.crt",
    "mv a.test/hosts.toml",
    "mv z.test/hosts.toml",
    "rm b.test/hosts.toml",
    "rm b.test/ca.crt",
  ]);
});

test.each([
  ["echo registry.k8s.io/pause:3.11", 0, "sandbox = 'mirror.test/pause:3.11'"],
  ["false", 1, ""],
])("gets the pause tag of an untested version from kubeadm (%s)", (kubeadm, status, line) => {
  const machine = new Elsewhere({ kubeadm });
  machine.input("software/containerd-3.toml", "sandbox = 'mirror.test/pause:kubeadm-default'\n");
  expect(machine.run(libraries, 'containerd_place "$INPUT/software/containerd-3.toml"').status).toBe(status);
  expect(machine.content("/etc/containerd/config.toml").split("\n")[0]).toBe(line);
});

test("turns off the default import while a drop-in file is invalid, and imports the corrected file", () => {
  const machine = new Elsewhere({
    containerd: "[ -f $there/valid ] && printf '[runtimes.runc.options]\\nSystemdCgroup = true\\n'",
  });
  machine.input("software/containerd-3.toml", "version = 3\n[runtimes.runc.options]\n");
  machine.write("/etc/containerd/conf.d/gpu.toml", "text\n");
  const install = () => machine.run(libraries, 'containerd_place "$INPUT/software/containerd-3.toml"');
  const readImports = () => machine.content("/etc/containerd/config.toml").split("\n")[1];

  expect(install().stdout).toMatch(/warning: containerd .* ignores .*conf\.d/);
  expect(readImports()).toBe("imports = []");

  machine.note("valid", "");
  expect(install()).toMatchObject({ status: 0, stdout: "" });
  expect(readImports()).toMatch(/^imports = \['.*\/conf\.d\/\*\.toml'\]$/);
});
