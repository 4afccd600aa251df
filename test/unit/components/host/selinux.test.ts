import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

/** Runs `lines` on a machine that is configured as enforcing, and whose current mode is `mode`. */
function run(lines: string, mode = "Permissive") {
  const machine = new Elsewhere({ getenforce: `echo ${mode}`, setenforce: "", setsebool: "", sync: "" });
  machine.write("/etc/selinux/config", "SELINUX=enforcing\n");
  return machine.run(["host/selinux", "load-balancer/service"], lines);
}

test("makes a manual 'setenforce 0' permanent", () => {
  expect(run("selinux_await permit").read("root/etc/selinux/config")).toBe("SELINUX=permissive\n");
});

test("refuses a new machine that will be enforcing after a boot, and warns about an existing node", () => {
  const message = expect.stringContaining("next boot");
  expect(run("selinux_await refuse")).toMatchObject({ status: 1, stderr: message });
  expect(run("mkdir -p $STATE; touch $STATE/member; selinux_await refuse")).toMatchObject({
    status: 0,
    stdout: message,
  });
});

test.each([
  ["Permissive", true],
  ["Disabled", false],
])("with the mode %s, sets the load balancer's boolean: %s", (mode, expected) => {
  expect(run("service_allow haproxy_connect_any HAProxy", mode).read("calls").includes("setsebool -P")).toBe(expected);
});
