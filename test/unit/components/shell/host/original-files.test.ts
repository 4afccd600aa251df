import { describe, expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

const place = 'mkdir -p "$INPUT"; echo ours >"$INPUT/a"; STATE=/var/lib/kubeadm-ha\n';
const run = (machine: Elsewhere, lines: string) => machine.run(["shell/host/original-files"], `${place}${lines}`);

describe("the original of a file that kubeadm-ha writes", () => {
  test("is restored with its mode, and files and directories that did not exist are deleted", () => {
    const machine = new Elsewhere();
    machine.write("/etc/containerd/config.toml", "theirs\n", 0o640);
    const { status, stderr } = run(
      machine,
      `write_if_changed "$INPUT/a" /etc/containerd/config.toml
       write_if_changed "$INPUT/a" /etc/containerd/certs.d/docker.io/hosts.toml 0600
       write_if_changed "$INPUT/a" /usr/local/bin/runc 0755
       mkdir -p /etc/cni; echo others >/etc/cni/theirs; write_if_changed "$INPUT/a" /etc/cni/net.d/ours
       cat /etc/containerd/config.toml >&2
       original_restore`,
    );
    expect({ status, stderr }).toEqual({ status: 0, stderr: "ours\n" });
    expect(machine.below("/etc")).toEqual(["cni", "cni/theirs", "containerd", "containerd/config.toml"]);
    expect(machine.below("/usr")).toEqual([]);
    expect(machine.files()).toContain("/etc/containerd/config.toml 640 theirs|");
  });

  test("is kept if the file is replaced again, and a symlink is restored as a symlink", () => {
    const machine = new Elsewhere();
    const { status, stderr } = run(
      machine,
      `mkdir -p /etc/systemd/system; ln -s /dev/null /etc/systemd/system/containerd.service
       write_if_changed "$INPUT/a" /etc/systemd/system/containerd.service; echo more >>"$INPUT/a"
       write_if_changed "$INPUT/a" /etc/systemd/system/containerd.service
       original_restore`,
    );
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(machine.files()).toContain("/etc/systemd/system/containerd.service -> /dev/null");
  });

  test("keeps the mode of a symlink's target, even with the cp of Rust coreutils 0.8.0", () => {
    const machine = new Elsewhere({ cp: '/bin/cp "$@"; for copy; do :; done; [ ! -L "$copy" ] || chmod 755 "$copy"' });
    machine.write("/etc/private", "theirs\n", 0o600);
    const { status, stderr } = run(
      machine,
      'ln -s /etc/private /etc/a; write_if_changed "$INPUT/a" /etc/a; original_restore',
    );
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(machine.files()).toEqual(
      expect.arrayContaining([`/etc/a -> ${machine.root}/etc/private`, "/etc/private 600 theirs|"]),
    );
  });

  test("is restored only once, so that later changes are kept", () => {
    const machine = new Elsewhere();
    machine.write("/etc/a", "theirs\n");
    run(machine, 'write_if_changed "$INPUT/a" /etc/a; write_if_changed "$INPUT/a" /etc/b; original_restore');
    machine.write("/etc/a", "theirs again\n");
    machine.write("/etc/b", "new\n");
    expect(run(machine, "original_restore").status).toBe(0);
    expect(machine.files()).toEqual(expect.arrayContaining(["/etc/a 644 theirs again|", "/etc/b 644 new|"]));
  });

  test("is left in place if it already has the desired content", () => {
    const machine = new Elsewhere();
    machine.write("/etc/a", "ours\n");
    run(machine, 'write_if_changed "$INPUT/a" /etc/a || true; original_restore');
    expect(machine.files()).toContain("/etc/a 644 ours|");
  });

  test("is restored only under the given paths", () => {
    const machine = new Elsewhere();
    run(machine, 'for f in a/b a/c ab c; do write_if_changed "$INPUT/a" /etc/$f; done; original_restore /etc/a');
    expect(machine.below("/etc")).toEqual(["ab", "c"]);
  });

  test("is synced to disk before the file is replaced", () => {
    const machine = new Elsewhere({ sync: 'cat "$there/root/etc/a" >>$there/calls' });
    machine.write("/etc/a", "theirs\n");
    run(machine, 'write_if_changed "$INPUT/a" /etc/a');
    expect(machine.read("calls")).toMatch(/^sync -f .*\/var\/lib\/kubeadm-ha\ntheirs\n$/);
  });
});

test("does not save existing files as originals on a machine that an earlier version set up", () => {
  const machine = new Elsewhere();
  machine.write("/etc/sysctl.d/90-kubeadm-ha.conf", "");
  machine.write("/etc/containerd/config.toml", "of an earlier version\n");
  run(
    machine,
    'write_if_changed "$INPUT/a" /etc/containerd/config.toml; write_if_changed "$INPUT/a" /etc/new; original_restore',
  );
  expect(machine.files()).toContain("/etc/containerd/config.toml 644 ours|");
  expect(machine.below("/etc")).not.toContain("new");
  expect(run(machine, "original_is_known").status).toBe(1);
  const fresh = new Elsewhere();
  expect(run(fresh, 'write_if_changed "$INPUT/a" /etc/sysctl.d/90-kubeadm-ha.conf; original_is_known').status).toBe(0);
});

test("save_original starts a process only if necessary, and skips paths that a reset always deletes", () => {
  const machine = new Elsewhere({ cp: "", mkdir: 'exec /bin/mkdir "$@"' });
  run(
    machine,
    "save_original /etc/kubernetes/pki/ca.crt; save_original /etc/a; save_original /etc/b; save_original /etc/a",
  );
  expect(
    machine
      .read("calls")
      .split("\n")
      .filter((line) => line.includes("before/")).length,
  ).toBe(1);
  expect(machine.below("/var/lib/kubeadm-ha/before").filter((name) => name.endsWith(".absent")).length).toBe(3);
});
