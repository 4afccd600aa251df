import { expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";
import { installTools, minimalImage } from "../../../../support/shell/minimal-image";

const installing = `[[ $* == *install* ]] || exit 0\necho "$*" >$there/installed\n${installTools}`;

function ensure(args: string, missing: string, apt = installing) {
  return minimalImage(missing.split(" "), { "apt-get": apt }).run(["shell/host/tools"], `tools_ensure ${args}`);
}

test.each([
  ["node packages", "ca-certificates curl dbus kmod nftables openssl procps"],
  ["node bundle", "ca-certificates curl dbus iptables kmod nftables openssl procps"],
  ["etcd archive", "ca-certificates curl openssl"],
  ["load-balancer packages", "curl"],
])("a minimal machine gets its missing tools: %s", (args, packages) => {
  const { status, stdout, read } = ensure(args, "curl openssl ca-certificates sysctl pkill nft dbus iptables modprobe");
  expect([status, stdout, read("installed").split("recommends ")[1]]).toEqual([0, "", `${packages}\n`]);
});

test("preinstalled mode names the missing package and installs nothing", () => {
  const { status, stderr, read } = ensure("node preinstalled", "sysctl");
  expect([status, read("installed")]).toEqual([1, ""]);
  expect(stderr).toMatch(/to do: .*procps/);
});

test("an air-gapped machine continues without an optional tool", () => {
  expect(ensure("node bundle", "nft", "exit 100")).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/warning: .*nftables/),
  });
});

test("a synchronized clock is recognized without D-Bus", () => {
  const machine = new Elsewhere({ timedatectl: "exit 1", chronyc: "exit 1" });
  const status = () => machine.run(["shell/host/clock"], "clock_synchronised || exit 1").status;
  expect(status()).toBe(1);
  machine.write("/run/systemd/timesync/synchronized", "");
  expect(status()).toBe(0);
});
