import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ListingFolder } from "../../../../components/remote/listing-folder";
import { renderStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { Sandbox } from "../../../support/shell/sandbox";

// A listening socket stands in for a Pulumi operation that is still running.
let servers: Server[];
let ports: number[];
let folder: ListingFolder;

beforeEach(async () => {
  servers = [0, 1].map(() => createServer((socket) => socket.destroy()).listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  ports = servers.map((server) => server.address().port);
  folder = new ListingFolder(`${ports[0]}`);
});
afterEach(() => {
  for (const server of servers) server.close();
});

/** Runs the delete command for the machine "machine", below a process that looks like the provider of an operation. */
function remove(port = ports[0], programs = {}) {
  const script = "remote/run-on-delete.sh";
  const provider = { "pulumi-resource-command": "bash -s -- cp-1 fix command; exit" };
  const sandbox = new Sandbox({ ssh: "cat >$there/step", ...provider, ...programs });
  const input = { ssh_config: "Host proxy\n  HostName 127.0.0.1", step: "leave", listed: "machine\n", owner: "mine" };
  const { status, stderr, read } = sandbox.run(["-c", `pulumi-resource-command 127.0.0.1:${port}`], {
    input: renderStep({ script, sources: shellSources(script), input, deadline: 60 }),
    timeout: 60_000,
  });
  return { status, stderr, removed: read("step") !== "" };
}

test.each([
  ["Pulumi is replacing the resource", "mine registering"],
  ["a different resource is about to take the machine over", "other registering"],
  ["a different resource has taken the machine over", "other registered"],
])("a machine is not removed if %s", (_, line) => {
  folder.write("machine", line);
  expect(remove()).toMatchObject({ status: 0, removed: false });
});

test.each([
  ["the program lists only other machines", "another-machine", "mine registering"],
  ["a destroy has run the program", "machine", "mine registered"],
])("a machine is removed if %s", (_, key, line) => {
  folder.write(key, line);
  expect(remove()).toMatchObject({ status: 0, removed: true });
});

test("a machine is removed if only a finished update listed it", async () => {
  folder.write("machine", "mine registering");
  await once(servers[0].close(), "close");
  expect(remove(ports[1])).toMatchObject({ status: 0, removed: true });
});

const login = "echo Authenticated to 127.0.0.1 >&2";

test.each([
  ["continues if the machine is silent", 255, `${login}; echo timed out during banner exchange >&2; exit 255`, 0],
  ["continues if the machine accepts logins, but its script hangs", 137, login, 0],
  ["fails if the bastion is silent", 255, "exit 124", 1],
  ["fails if the bastion forbids forwarding", 255, `${login}; echo administratively prohibited >&2; exit 255`, 1],
  ["fails if the connection works again", 255, login, 1],
])("a removal through a bastion %s", (_, first, probe, status) => {
  folder.addFacts(["needs bastions"]);
  const ssh = `[[ $* == *" -v "* ]] || exit ${first}; ${probe}`;
  const stderr = expect.stringContaining(status ? "cannot tell whether cp-1 is lost" : "could not clean up cp-1");
  expect(remove(ports[0], { ssh })).toMatchObject({ status, stderr });
});

test("a destroy needs no bastion while a different stack is being updated", () => {
  folder.addFacts(["needs bastions"]);
  expect(remove(ports[1], { ssh: "exit 255" })).toMatchObject({ status: 0 });
});

const lose = (...names: string[]) => {
  for (const name of names) rmSync(join(folder.path, name), { recursive: true });
};

test.each(
  [
    ["the folder is lost", () => lose("")],
    ["the folder is lost, on a computer without ps", () => lose(""), { ps: "exit 127" }],
    ["its file is lost", () => lose("machine")],
    ["its file is empty", () => writeFileSync(join(folder.path, "machine"), "")],
    ["the folder was emptied before the program wrote more", () => [lose("machine", "index"), folder.write("b", "c")]],
    ["Pulumi was killed", () => once(servers[0].close(), "close")],
  ].map(([name, fault, programs]) => ({ name, fault, programs })),
)("the removal fails if $name", async ({ fault, programs }) => {
  folder.write("machine", "mine registering");
  await fault();
  expect(remove(ports[0], programs)).toMatchObject({
    status: 1,
    removed: false,
    stderr: expect.stringContaining("nothing was removed"),
  });
});
