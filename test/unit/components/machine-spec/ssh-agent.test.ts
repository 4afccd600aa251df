import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { agentFailure } from "../../../../components/machine-spec/ssh-agent";

test("an SSH agent is queried until it has a key, and then no more", () => {
  const folder = mkdtempSync(join(tmpdir(), "ssh-add-"));
  const script = `#!/bin/sh\necho "$1" >>'${folder}/calls'\ntest -f '${folder}/key'\n`;
  writeFileSync(join(folder, "ssh-add"), script, { mode: 0o755 });
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("PATH", folder);
  vi.stubEnv("SSH_AUTH_SOCK", join(folder, "socket"));

  expect(agentFailure()).toBe("the SSH agent has no keys");
  writeFileSync(join(folder, "key"), "");
  expect([agentFailure(), agentFailure()]).toEqual([undefined, undefined]);
  expect(readFileSync(join(folder, "calls"), "utf8")).toBe("-l\n-l\n");
});
