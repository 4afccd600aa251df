import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findCloudInitProblems } from "../../../../../components/machines/vm/cloud-config-checks";
import { renderUserData } from "../../../../../components/machines/vm/user-data";
import { findAuthorizedKeyProblem } from "../../../../../components/util/authorized-key";
import { newSshKey } from "../../../../support/ssh-key";

// test/integration/cloud-config.test.ts passes the user data to the real cloud-init.

const key = newSshKey().public;
const jinja = "## template: jinja\n#cloud-config\n";
const check = (text, isFromImage = true) => findCloudInitProblems(text, { name: "admin", isFromImage });

test.each([
  ["runcmd:\n  - ls\n  - echo 'team: a' >/etc/owner", /^runcmd\[1\] is read as a map.*quotes/],
  ["bootcmd: [[echo, a: b]]", /^bootcmd\[0\] is read as a map/],
  ["runcmd: [true]", /^runcmd\[0\] is read as a boolean/],
  ["password: secret", /expired password for admin.*chpasswd.expire to false/],
  ["chpasswd: { expire: yes, list: 'root:secret' }", /expired password for root/],
  ["chpasswd: { users: [{ name: admin, type: RANDOM }] }", /expired password for admin/],
  [`ssh_authorized_keys: [${key.slice(0, -4)}]`, /^ssh_authorized_keys\[0\] is truncated/],
  [`users: [default, { ssh_authorized_keys: [${key} ${key}] }]`, /^users\[1\].ssh_authorized_keys\[0\] has two keys/],
  ["packages: [a]\n---\n", /^line 2, column 1: .*remove the line "---"/],
  ["runcmd: [[test, a, =, a]]", /^line 1, column 20: .*"=" here; put the value in quotes/],
  ["runcmd: [[curl, http://example.com/?a]]", /"\?" here/],
  ["runcmd: [[test, !, -e, a]]", /"!" as text here/],
  ["packages:\t[a]", /^line 1, column 10: .*a tab/],
  [Buffer.from("\ufeffpackages: [a]", "utf16le").toString(), /UTF-16.*UTF-8/],
  ["power_state: { mode: poweroff }", /^power_state.mode is poweroff/],
  ["power_state: { mode: reboot, delay: '+30' }", /^power_state.delay is \+30 minutes/],
  ["#cloud-config\n## template: jinja\nfqdn: '{{ a }}'", /start it with the two lines/],
  ["## template: jinja\nfqdn: '{{ a }}'", /start it with the two lines/],
  [`${jinja}hostname: {{ v1.local_hostname }}`, /^sets hostname/],
  [`${jinja}{% if a %}\nssh_keys: [\n{% else %}\nb: [\n{% endif %}]`, /^sets ssh_keys/],
  [`${jinja}runcmd:\n  - echo 'id: {{ v1.instance_id }}'`, /^runcmd\[0\] is read as a map/],
  ["users: [alice]", /add the entry "default"/],
])("refuses %j", (text, message) => {
  expect(check(text)).toEqual([expect.stringMatching(message)]);
  expect(`${check(text)}`).not.toContain("secret");
});

test.each([
  "",
  "#cloud-config\n# packages: [a]\n",
  "runcmd:\n  # - ls\nssh_authorized_keys:\n",
  "password: secret\nchpasswd: { expire: no }",
  "chpasswd: { list: ['alice:secret'] }",
  "package_reboot_if_required: true\npower_state: { mode: reboot, delay: now }",
  "runcmd:\n  - curl http://example.com/?a\n  - 'echo\ta'\n  - |\n    echo\ta #\tb",
  `${jinja}{% if a %}\nruncmd: {{ a }}\n{% else %}\nruncmd: [ls]\n{% endif %}\nssh_authorized_keys: [{{ b }}]`,
])("accepts %j", (text) => {
  expect(check(text)).toEqual([]);
});

test("accepts users without the default user if kubeadm-ha defines its own user", () => {
  expect(check("users: [alice]", false)).toEqual([]);
});

test.each([
  [`${key} ann@example.com`, undefined],
  [`from="192.0.2.0/24",command="echo \\"a b\\"" ${key.replace(" ", "\t")}`, undefined],
  [`${key.replace(" ", "  ")}\n`, undefined],
  [key.slice(0, -1), expect.stringContaining("truncated")],
  [`${key.slice(0, 52)} ${key.slice(52)}`, expect.stringContaining("truncated")],
  [`${key} ann ${key}`, expect.stringContaining("two keys")],
  ["ann", expect.stringContaining("not a public SSH key")],
])("checks a line of authorized_keys (%#)", (line, problem) => {
  expect(findAuthorizedKeyProblem(line)).toEqual(problem);
});

describe("the user data", () => {
  const boot = { hostname: "cp-1", hostKey: { private: "PRIVATE", public: "PUBLIC" }, authorizedKeys: [key] };

  test("contains the user's text unchanged", () => {
    const cloudInit = `${jinja}runcmd:\n  - [lvchange, -a, y, "=", 0:0] # why\n`;
    expect(renderUserData({ ...boot, cloudInit })).toContain(`\n\n${cloudInit}\n--`);
  });

  test("does not change for a text that has only comments", () => {
    expect(renderUserData({ ...boot, cloudInit: "#cloud-config\n" })).toBe(renderUserData(boot));
  });

  test("writes our files without the user's write_files", () => {
    const file = {
      path: join(mkdtempSync(join(tmpdir(), "files-")), "new/file"),
      permissions: "0755",
      content: "$HOME `a` \\n 'b'\n",
    };
    const data = renderUserData({ ...boot, settings: { write_files: [file] }, cloudInit: "write_files: [1]" });
    // The next command would configure this computer's sshd.
    execFileSync("sh", { input: /#!\/bin\/sh\n.*?(?=^sh -c)/ms.exec(data)[0] });
    expect([readFileSync(file.path, "utf8"), statSync(file.path).mode & 0o777]).toEqual([file.content, 0o755]);
  });
});
