import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";
import { shell } from "../../../../support/shell/shell";

test.each([
  ["is replaced if the bundle contains etcdutl", "former", "bin/etcdutl", "of the bundle\n"],
  ["is kept if the bundle has no etcdutl", "former", "bin/etcdctl", "former\n"],
])("an installed etcdutl %s", (_, before, file, after) => {
  const sums = `${createHash("sha256").update("of the bundle\n").digest("hex")}  ${file}\n`;
  const machine = new Elsewhere({ sync: "" });
  machine.write(`/opt/bundle/${file}`, "of the bundle\n");
  machine.write("/opt/bundle/SHA256SUMS", sums);
  machine.write("/usr/local/bin/etcdutl", `${before}\n`);
  machine.mkdir("/var/tmp");
  const { status, stderr } = machine.run(
    ["shell/software/bundle"],
    "bundle_name /opt/bundle $(sha256sum </opt/bundle/SHA256SUMS | cut -d' ' -f1); bundle_use; bundle_renew_etcdutl",
  );
  expect([status, machine.content("/usr/local/bin/etcdutl")], stderr).toEqual([0, after]);
});

test("installs only the binaries that differ, and installs nothing if a checksum is wrong", () => {
  const programs = { one: "1\n", two: "2\n", three: "3\n" };
  const sums = Object.entries(programs).map(
    ([name, text]) => `${createHash("sha256").update(text).digest("hex")}  bin/${name}\n`,
  );
  const install = (found: string) =>
    shell(
      `mkdir -p $there/bundle/bin $there/bin $INPUT/software; cp $INPUT/{one,two,three} $there/bundle/bin
       cp $INPUT/sums $there/bundle/SHA256SUMS; bundle_name $there/bundle $(sha256sum <$INPUT/sums | cut -d' ' -f1)
       cp $INPUT/one $there/bin; touch -d 2001-01-01 $there/bin/one; printf '${found}' >$there/bundle/bin/three
       trap 'find $there/bin -newermt 2002-01-01 -type f -printf "%f %m\\n" | sort' EXIT
       bundle_install bin/one $there/bin/one bin/two $there/bin/two bin/three $there/bin/three`,
      { libraries: ["shell/software/bundle"], input: { ...programs, sums: sums.join("") } },
    );
  expect(install("3\\n")).toMatchObject({ status: 0, stdout: "three 755\ntwo 755\n" });
  const refused = install("4\\n");
  expect(refused).toMatchObject({ status: 1, stdout: "" });
  expect(refused.stderr).toMatch(/error: bin\/three .*not match .*checksum/);
});
