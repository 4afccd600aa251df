import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const database = `installed mawk awk
installed libcurl4 libcurl3 (= 7.88), libcurl
config-files nfs-common nfs-client`;

function ensure(mode: string, packages: string[], aptGet = "") {
  const machine = new Elsewhere({ "dpkg-query": `echo '${database}'`, dpkg: "", "apt-get": aptGet });
  const lines = `printf '%s\\n' ${packages.join(" ")} >"$INPUT/extra-packages"; extra_packages_ensure ${mode}`;
  const { status, stderr } = machine.run(["host/extra-packages"], lines);
  return { status, stderr, installs: machine.read("calls").match(/^apt-get .* install .*/gm) ?? [] };
}

test.each(["packages", "bundle", "preinstalled"])("mode %s needs no repository for installed packages", (mode) => {
  expect(ensure(mode, ["mawk", "awk", "libcurl3", "libcurl"], "exit 100")).toMatchObject({ status: 0, installs: [] });
});

test.each(["packages", "bundle"])("mode %s installs only the missing packages, and removes none", (mode) => {
  expect(ensure(mode, ["mawk", "nfs-common", "libcur"])).toMatchObject({
    status: 0,
    installs: [expect.stringMatching(/ --no-remove .*=true nfs-common libcur$/)],
  });
});

test("mode preinstalled names the missing packages, and installs nothing", () => {
  const { status, stderr, installs } = ensure("preinstalled", ["mawk", "nfs-common", "open-iscsi"]);
  expect([status, installs]).toEqual([1, []]);
  expect(stderr).toMatch(/error: not installed on \S+: nfs-common open-iscsi\n.*extraPackages/);
});

test("a failed installation names the packages and the key", () => {
  const { status, stderr } = ensure("bundle", ["open-iscsi"], "exit 100");
  expect(status).toBe(1);
  expect(stderr).toMatch(/error: cannot install open-iscsi on .*correct extraPackages/s);
});
