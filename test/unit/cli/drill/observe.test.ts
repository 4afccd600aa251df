import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../../../support/place";
import { output } from "../../../support/process";
import { Sandbox } from "../../../support/shell/sandbox";

const script = readFileSync(join(root, "cli/drill/observe.sh"), "utf8");

/** Runs one probe of observe.sh against `target`, a path for bash to open, and returns the recorded result. */
async function probe(kind: "dns" | "service", target: string, slowPrograms: string[] = []) {
  const programs = slowPrograms.map((name) => [name, `sleep 1.2; PATH=\${PATH#*:}; exec ${name} "$@"`]);
  const { there } = new Sandbox(Object.fromEntries(programs));
  onTestFinished(() => rmSync(there, { recursive: true }));
  const input = `${script.replaceAll(/\/dev\/(udp|tcp)\/\$1\/\d+/g, target).replace(/^main "\$@".*/m, "")}
    WORK=$PWD PATH=$PWD/bin:$PATH
    mkfifo blocked
    query kubernetes.default '\\x01' >query
    record ${kind} 127.0.0.1
    cut -d' ' -f3 probes`;
  return (await output(["bash"], { input, cwd: there, deadline: 20 })).trim();
}

/** Starts a DNS server whose responses count this many answers. Without `answers`, it does not respond. */
async function dnsServer(answers?: number) {
  const socket = createSocket("udp4", (query, { port, address }) => {
    if (answers !== undefined) socket.send(query.fill(answers, 7, 8), port, address);
  });
  onTestFinished(() => void socket.close());
  await once(socket.bind(0, "127.0.0.1"), "listening");
  return `/dev/udp/127.0.0.1/${socket.address().port}`;
}

async function tcpServer() {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { server, target: `/dev/tcp/127.0.0.1/${(server.address() as AddressInfo).port}` };
}

test("an answered query succeeds on a node that starts programs slowly", async () => {
  expect(await probe("dns", await dnsServer(1), ["bash", "od"])).toBe("ok");
});

test("an accepted connection succeeds on a node that starts programs slowly", async () => {
  expect(await probe("service", (await tcpServer()).target, ["bash", "od"])).toBe("ok");
});

test.each([
  ["no response", undefined],
  ["a response without answers", 0],
])("a query that gets %s fails", async (_, answers) => {
  expect(await probe("dns", await dnsServer(answers))).toBe("failed");
});

test("a refused connection fails", async () => {
  const { server, target } = await tcpServer();
  await once(server.close(), "close");
  expect(await probe("service", target)).toBe("failed");
});

// Opening a named pipe that has no writer blocks like a connection whose packets are dropped.
test("a connection that hangs fails", async () => {
  expect(await probe("service", "blocked")).toBe("failed");
});
