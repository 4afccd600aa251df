import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { InstallMode, type InstallOptions } from "../../components/host/options";
import { packageSources } from "../../components/host/software-files";
import { shell } from "../support/shell/shell";
import { newSigningKey, type SigningKey } from "../support/shell/signing-key";

// Uses the real gpg and curl, and local files as the package repository. test/e2e/packages.test.ts covers apt and dnf.

let key: SigningKey;
beforeAll(async () => {
  key = await newSigningKey();
});

const served = "repository/v1.37/deb/Release.key";
const ours = "keyrings/kubeadm-ha-kubernetes.asc";
const source = { "sources/kubeadm-ha-kubernetes.sources": `Signed-By: HERE/${ours}\n` };
const add = "software_packages_use; software_packages_add kubernetes 1.37.2";

/** Runs bash code with these input files. `HERE` in a file or an option is replaced by the input folder. */
function machine(lines: string, files: Record<string, string>, options: Partial<InstallOptions> = {}) {
  const install = { mode: InstallMode.Packages, repository: "file://HERE/repository", keyFingerprint: key.fingerprint };
  const ended = shell(
    `grep -rlw HERE "$INPUT" | xargs sed -i "s|\\bHERE/|$INPUT/|g"
     chmod 700 "$WORK"
     APT_KEYRINGS=$INPUT/keyrings APT_SOURCES=$INPUT/sources APT_LIST=$INPUT/none
     ${lines}`,
    {
      libraries: ["shell/software/packages"],
      input: { ...files, "software/sources.env": packageSources({ ...install, ...options }) },
      programs: { "apt-get": "", dpkg: "" },
    },
  );
  const isValid = (file: string) =>
    /^pub:[^e]/m.test(
      execFileSync(
        "gpg",
        ["--homedir", join(ended.there, "work"), "--show-keys", "--with-colons", join(ended.there, "input", file)],
        { encoding: "utf8" },
      ),
    );
  return { ...ended, isValid };
}

test("an expired key is not installed, and the error gives the expiry date and the setting to change", () => {
  const { status, stderr, read } = machine(add, { [served]: key.expired });
  expect(status).toBe(1);
  expect(stderr).toMatch(/^error: .*Release\.key expired on 2024-01-02\n.*\n.*install\.keyUrl/);
  expect(read(`input/${ours}`)).toBe("");
});

test("with dnf, an expired key is only a warning, because older versions of rpm accept it", () => {
  const fetch = `PACKAGES=dnf; software_keys_fetch "Docker's packages" file://$INPUT/key ${key.fingerprint} $INPUT/${ours}`;
  const { status, stdout } = machine(fetch, { key: key.expired });
  expect(status).toBe(0);
  expect(stdout).toMatch(/warning: .* expired on 2024-01-02.*install\.containerdKeyUrl/);
});

test("keyUrl can supply a copy of the key with a later expiry date", () => {
  const { status, stderr, isValid } = machine(
    add,
    { [served]: key.expired, new: key.valid },
    { keyUrl: "file://HERE/new" },
  );
  expect(status, stderr).toBe(0);
  expect(isValid(ours)).toBe(true);
});

test("the key at keyUrl still needs the pinned fingerprint", async () => {
  const { status, stderr } = machine(add, { new: (await newSigningKey()).valid }, { keyUrl: "file://HERE/new" });
  expect(status).toBe(1);
  expect(stderr).toContain(`expected: ${key.fingerprint}`);
});

describe("if the repository's own copy of the key has expired", () => {
  const copyAt = (minor: number) => `repository/v1.${minor}/deb/Release.key`;

  test.each([
    ["the next minor version", () => ({ [copyAt(38)]: key.valid })],
    ["a mirror that lacks some versions", () => ({ [copyAt(41)]: key.valid })],
    [
      "the version after an expired copy and an error page",
      () => ({ [copyAt(38)]: key.expired, [copyAt(39)]: "<html>Not found</html>", [copyAt(40)]: key.valid }),
    ],
  ])("the valid copy of %s is installed, and the source keeps its version", (_, copies) => {
    const { status, stderr, isValid, read } = machine(add, { [served]: key.expired, ...copies() });
    expect(status, stderr).toBe(0);
    expect(isValid(ours)).toBe(true);
    expect(read("input/sources/kubeadm-ha-kubernetes.sources")).toContain("/v1.37/deb/\n");
  });

  test("dnf gets the valid copy without a warning", () => {
    const { status, stdout, stderr, isValid } = machine(
      `rpm() { false; }; DNF_KEYS=$INPUT/keys DNF_REPOSITORIES=$INPUT/sources
       software_packages_use; PACKAGES=dnf; software_packages_add kubernetes 1.37.2`,
      {
        "repository/v1.37/rpm/repodata/repomd.xml.key": key.expired,
        "repository/v1.38/rpm/repodata/repomd.xml.key": key.valid,
      },
    );
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: "", stderr: "" });
    expect(isValid("keys/kubeadm-ha-kubernetes")).toBe(true);
  });

  test("a keyUrl that names the same copy does not prevent the search", () => {
    const files = { [served]: key.expired, [copyAt(38)]: key.valid };
    const { status, stderr, isValid } = machine(add, files, { keyUrl: `file://HERE/${served}` });
    expect(status, stderr).toBe(0);
    expect(isValid(ours)).toBe(true);
  });

  test("a different key in a newer repository is never installed", async () => {
    const other = await newSigningKey();
    const refused = machine(add, { [served]: key.expired, [copyAt(38)]: other.valid });
    expect(refused.status).toBe(1);
    expect(refused.stderr).toMatch(/expired on 2024-01-02\n.*\n.*no repository from .*v1\.38.* to .*v1\.46/);
    expect(refused.read(`input/${ours}`)).toBe("");

    const list = `${add} >&2; software_keys_fingerprint $INPUT/${ours}`;
    const mixed = machine(list, { [served]: key.expired, [copyAt(38)]: other.valid + key.valid });
    expect(mixed.stdout).toBe(`${key.fingerprint}\n`);
    expect(mixed.isValid(ours)).toBe(true);
  });

  test("an existing node refreshes its key from a newer repository", () => {
    const files = { ...source, [ours]: key.expired, [served]: key.expired, [copyAt(38)]: key.valid };
    expect(machine("software_packages_refresh_keys 1.37.2", files).isValid(ours)).toBe(true);
  });
});

test("a repository's outdated copy does not replace the machine's extended copy", () => {
  const { status, stderr, isValid } = machine(add, { [served]: key.expired, [ours]: key.valid });
  expect(status, stderr).toBe(0);
  expect(isValid(ours)).toBe(true);
});

test.each([
  ["theirs.asc", "cat", true],
  ["theirs.gpg", "software_keys_gpg --dearmor", false],
])("the expired keyring %s of the machine's own source is refreshed in its format", (file, convert, armored) => {
  const { status, stderr, isValid, read } = machine(`${convert} <$INPUT/old >$INPUT/${file}; ${add}`, {
    [served]: key.valid,
    old: key.expired,
    "sources/theirs.list": `deb [signed-by=HERE/${file}] file://HERE/repository/v1.37/deb/ /\n`,
  });
  expect(status, stderr).toBe(0);
  expect(isValid(file)).toBe(true);
  expect(read(`input/${file}`).startsWith("-----BEGIN")).toBe(armored);
});

describe("a node whose packages are already installed", () => {
  const refresh = "software_packages_refresh_keys 1.37.2";

  test("refreshes its expired copy of the key", () => {
    const { status, stderr, isValid } = machine(refresh, { ...source, [served]: key.valid, [ours]: key.expired });
    expect(status, stderr).toBe(0);
    expect(isValid(ours)).toBe(true);
  });

  test("only warns if no valid copy is available", () => {
    const { status, stdout } = machine(refresh, { ...source, [served]: key.expired, [ours]: key.expired });
    expect(status).toBe(0);
    expect(stdout).toMatch(/warning: .*kubeadm-ha-kubernetes\.asc .* has expired/);
  });

  test("downloads nothing while its copy is valid", () => {
    expect(machine(refresh, { ...source, [ours]: key.valid })).toMatchObject({ status: 0, stdout: "", stderr: "" });
  });
});
