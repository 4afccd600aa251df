import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

// A loopback address refuses the connection. The kernel rejects a TCP connection to a multicast address as unreachable,
// and sends no packet.
const [up, cut] = ["127.0.0.9", "224.0.0.1"];

test.each([
  ["two of three nodes, without any API server", `${up} ${up} ${cut}`, 500, 0],
  ["only itself", `${up} ${cut} ${cut}`, 500, 1],
  ["two of five nodes", `${up} ${up} ${cut} ${cut} ${cut}`, 500, 1],
  ["three of five nodes", `${up} ${up} ${up} ${cut} ${cut}`, 500, 0],
  ["only itself, as a survivor whose API server is ready", `${up} ${cut} ${cut}`, 200, 0],
  ["only the other machine of its pair", `${cut} ${cut} ${cut}\n${up}`, 500, 0],
  ["the nodes, but not the other machine of its pair", `${up} ${up} ${up}\n${cut}`, 500, 0],
  ["neither the nodes nor the other machine", `${cut} ${cut} ${cut}\n${cut}`, 500, 1],
  ["nothing, as the only load balancer", "", 500, 0],
])("keepalived's check on a machine that reaches %s", (_, witnesses, api, status) => {
  const machine = new Elsewhere({ curl: `echo ${api}`, ss: "echo LISTEN" });
  machine.write("/etc/keepalived/witnesses", `${witnesses}\n`);
  expect(machine.step("load-balancer/check.sh", ["proxy"])).toMatchObject({ status, stderr: "" });
});
