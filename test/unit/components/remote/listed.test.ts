import { once } from "node:events";
import { createServer } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { renderStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { Sandbox } from "../../../support/shell/sandbox";

// A listening socket stands in for a Pulumi operation that is still running.
const server = createServer((socket) => socket.destroy());
const ports = { running: 0, finished: 0 };

beforeAll(async () => {
  for (const state of ["finished", "running"]) {
    await once(server.listen(0, "127.0.0.1"), "listening");
    ports[state] = server.address().port;
    if (state === "finished") await once(server.close(), "close");
  }
});
afterAll(() => server.close());

/**
 * Runs the delete command that removes a machine, and returns whether it opens an SSH connection. `line` is what the
 * Pulumi program wrote to a temporary file about the resource that now manages the machine `key`.
 */
function connects(operation: string, key: string, line: string): boolean {
  const script = "remote/run-on-delete.sh";
  const sandbox = new Sandbox({ ssh: "cat >$there/step" });
  sandbox.write(`kubeadm-ha-listed.${ports[operation]}.abc/${key}`, `${line}\n`);
  const input = { ssh_config: "", step: "leave", listed: "key\n", owner: "mine" };
  const { status, read } = sandbox.run(["-s", "--", "cp-1", "fix", "command"], {
    input: renderStep({ script, sources: shellSources(script), input, deadline: 15 }),
    env: { TMPDIR: sandbox.there },
    timeout: 20_000,
  });
  expect(status).toBe(0);
  return read("step") !== "";
}

test.each([
  ["Pulumi is replacing the resource", "running", "key", "mine registering"],
  ["a different resource is about to take the machine over", "running", "key", "other registering"],
  ["a different resource has taken the machine over", "running", "key", "other registered"],
])("a machine is not removed if %s", (_, operation, key, line) => {
  expect(connects(operation, key, line)).toBe(false);
});

test.each([
  ["the program lists only other machines", "running", "another-key", "mine registering"],
  ["a destroy has run the program", "running", "key", "mine registered"],
  ["only a finished or killed update listed it", "finished", "key", "mine registering"],
])("a machine is removed if %s", (_, operation, key, line) => {
  expect(connects(operation, key, line)).toBe(true);
});
