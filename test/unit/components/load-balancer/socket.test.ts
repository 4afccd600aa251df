import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

test.each([
  ["no process", [], true],
  ["only the members service", ["socat"], true],
  ["keepalived too", ["socat", "keepalived"], false],
])("whether keepalived is reloaded if %s has a VRRP socket", async (_, owners, reloads) => {
  const keepalived = spawn("tail", ["-f", "/dev/null"]);
  onTestFinished(() => void keepalived.kill());
  const machine = new Elsewhere({ ss: "cat $there/sockets" });
  machine.write("/run/keepalived.pid", `${keepalived.pid}\n`);
  machine.write("/proc/net/raw", " 112: 00000000:0070 00000000:0000 07\n".repeat(owners.length));
  machine.note("sockets", owners.map((name) => `UNCONN 0 0 *:112 *:* users:(("${name}",pid=9,fd=5))\n`).join(""));
  expect(machine.step("load-balancer/check.sh", ["socket"])).toMatchObject({ status: 0, stderr: "" });
  keepalived.kill();
  const [, signal] = await once(keepalived, "exit");
  expect(signal).toBe(reloads ? "SIGHUP" : "SIGTERM");
});
