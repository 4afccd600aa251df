import { expect, test } from "vitest";
import { keepalivedConfig } from "../../../../components/load-balancer/keepalived";
import { Elsewhere } from "../../../support/shell/elsewhere";

const ours = keepalivedConfig({ address: "192.0.2.1", peers: [], virtualAddress: "192.0.2.10" });

function machineWith(config: string): Elsewhere {
  // The failing HAProxy stops a script that passes the guard before it opens a connection.
  const machine = new Elsewhere({ ss: "", haproxy: "exit 1" });
  machine.write("/etc/keepalived/keepalived.conf", config);
  return machine;
}

test.each([
  ["vrrp_instance kubernetes-api", "vrrp_instance kubernetes-api {\n}\n"],
  ["vrrp_instance db", `${ours}@lb-1 vrrp_instance db{\n}\n`],
  ["include conf.d/*", "include conf.d/*\n"],
])("changes nothing if keepalived runs with a foreign %s", (found, config) => {
  const machine = machineWith(config);
  const before = machine.files();
  const { status, stderr } = machine.step("load-balancer/load-balancer.sh", ["haproxy", "cp-1", "192.0.2.10"]);
  expect(stderr).toContain(`did not write: ${found}\n`);
  expect([status, machine.files()]).toEqual([1, before]);
});

test("accepts its own running configuration", () => {
  expect(
    machineWith(`${ours}# vrrp_instance db {\n`).run(["load-balancer/vrrp-owner"], "vrrp_refuse_used").status,
  ).toBe(0);
});
