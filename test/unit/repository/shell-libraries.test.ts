import { basename, dirname, relative } from "node:path";
import { describe, expect, test } from "vitest";
import { needs, sourceFile } from "../../../components/remote/sources";
import { stepKinds } from "../../../components/remote/step-kinds";
import { filesLike, textOf as text } from "../../support/docs";
import { root } from "../../support/place";

/** Returns a script's path relative to `components/`, which is how the TypeScript code refers to scripts. */
const stepPath = (file: string) => file.replace(/^components\//, "");

/** The binaries that scripts may run: Kubernetes and system tools, and POSIX utilities. */
const binaries =
  "kubectl kubeadm kubelet etcd etcdctl apt dpkg dnf rpm containerd ctr runc haproxy nginx keepalived systemctl " +
  "openssl curl ip ss nft ssh awk basename cat chmod cmp comm cp cut date df diff dirname env find flock grep head " +
  "hostname id install join kill link ln ls mkdir mktemp mount mv nl paste printf ps read rm sed sha256sum sleep " +
  "sort split stat sync tail tar tee test timeout touch tr tsort uniq wait wc xargs";

describe("shell scripts", () => {
  const scripts = filesLike("components/*.sh", "cli/*.sh", "lab/machines/*.sh");
  const isLibrary = (file: string) => /Sourced,\s+(# )?never run/.test(text(file));
  const libraries = scripts.filter(isLibrary);
  const functions = (file: string) => [...text(file).matchAll(/^(\w+)\(\) \{/gm)].map(([, name]) => name);

  test("every executable script sets -euo pipefail and calls main with standard input from /dev/null", () => {
    for (const file of scripts.filter((name) => !isLibrary(name))) {
      expect(text(file), file).toMatch(/^set -euo pipefail$/m);
      expect(text(file).trimEnd(), file).toMatch(/^main "\$@" <\/dev\/null$/m);
    }
  });

  test("shell/ contains only libraries, and a component loads only from shell/, remote/ and its own folder", () => {
    for (const file of scripts) {
      const path = stepPath(file);
      if (path.startsWith("shell/")) expect(isLibrary(file), file).toBe(true);
      if (path.startsWith("cli/")) continue;
      for (const needed of needs(text(file)))
        expect(["shell", "remote", path.split("/")[0]], `${file} needs ${needed}`).toContain(needed.split("/")[0]);
    }
  });

  test("a command loads the libraries of any component, but not those of a different command", () => {
    for (const file of scripts.filter((name) => name.startsWith("cli/"))) {
      for (const needed of needs(text(file)).filter((name) => name.startsWith("cli/")))
        expect(["lib", file.split("/")[1]], `${file} needs ${needed}`).toContain(needed.split("/")[1]);
    }
  });

  test("a library's function names start with the first word of its file name, or with its folder's name", () => {
    for (const file of libraries.filter((name) => !name.endsWith("/load.sh"))) {
      const prefix = new RegExp(`^(${basename(file).split(/[-.]/)[0]}|${basename(dirname(file))})(_|$)`);
      for (const each of functions(file)) expect(each, file).toMatch(prefix);
    }
  });

  test("no script runs tee, which loses input in Rust coreutils 0.8.0", () => {
    expect(scripts.filter((file) => /^[^#\n]*\btee\b/m.test(text(file)))).toEqual([]);
  });

  test("the script of every step kind exists", () => {
    for (const kind of Object.values(stepKinds))
      if ("script" in kind) expect(scripts).toContain(relative(root, sourceFile(kind.script)));
  });

  test("no function shadows a library function or a binary", () => {
    const known = libraries.flatMap((file) => functions(file));
    expect(known.filter((name, i) => known.indexOf(name) !== i)).toEqual([]);
    for (const file of scripts) {
      const own = functions(file);
      // A standalone script loads no library, so it may reuse a library's function names.
      if (!isLibrary(file) && text(file).includes("load.sh"))
        expect(
          own.filter((name) => known.includes(name)),
          file,
        ).toEqual([]);
      expect(
        own.filter((name) => binaries.split(" ").includes(name)),
        file,
      ).toEqual([]);
    }
  });
});
