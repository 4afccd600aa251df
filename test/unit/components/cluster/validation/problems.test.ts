import { generateKeyPairSync } from "node:crypto";
import { describe, expect, test } from "vitest";
import { problemText } from "../../../../../components/util/problems";
import { parsed } from "../../../../../stacks/program/config";
import { labConfig, staticConfig } from "../../../../support/fixtures";
import { problems } from "../../../../support/problems";
import { problem } from "./expected";

const pem = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }).toString();
const body = pem.split("\n")[1];
const openssh = `-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaC1rZXktdjEAAAAAC\n${body}\n`;
const keyFormats: [string, string][] = [
  ["PEM format", pem],
  ["PEM format with literal \\n instead of line breaks", pem.replaceAll("\n", "\\n")],
  ["OpenSSH format", openssh],
  ["OpenSSH format without the BEGIN line", openssh.replace(/.*\n/, "")],
  ["PuTTY format", `PuTTY-User-Key-File-3: ssh-ed25519\nPrivate-Lines: 1\n${body}\n`],
];

describe("a private key that was pasted into the wrong field", () => {
  const [first, ...others] = staticConfig.machines.controlPlanes;
  const machine = (fields: object) => ({
    ...staticConfig,
    machines: { ...staticConfig.machines, controlPlanes: [{ ...first, ...fields }, ...others] },
  });
  const cluster = (options: object) => ({ ...labConfig, cluster: { ...labConfig.cluster, ...options } });
  test.each(keyFormats)("is redacted in %s", (_, key) => {
    for (const raw of [
      machine({ hostKey: key }),
      machine({ address: key }),
      machine({ zone: key }),
      cluster({ podCidr: key }),
      cluster({ cni: key }),
      cluster({ extraSans: [key] }),
    ]) {
      const text = problems(raw).join("\n");
      expect(text).toMatch(/problem/);
      expect(text).not.toContain(body);
    }
    expect(problems(machine({ hostKey: key }))[1]).toMatch(
      problem("machines.controlPlanes[0].hostKey", '"<a private key>"', "not an SSH host public key"),
    );
  });
});

test("redacts the credentials in a URL", () => {
  const [, line] = problemText([{ path: "a", message: '"htp://me:s3/cr et@example.com/x" is not a URL' }]).split("\n");
  expect(line).toBe('  a: "htp://…@example.com/x" is not a URL');
});

test("does not quote a value that is invalid JSON", () => {
  for (const text of ["[s3cret", '{"key": "value" s3cret}', '{"key": s3cret}']) {
    const [, [{ message }]] = parsed([["authorities", text]]);
    expect(message).toMatch(/^is not valid JSON \(\w/);
    expect(message).not.toContain("s3cret");
  }
});
