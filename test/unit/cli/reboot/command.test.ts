import { expect, test } from "vitest";
import { rebootStep } from "../../../../cli/reboot/machine";
import type { ListedMachine } from "../../../../components/remote/inventory";
import { shell } from "../../../support/shell/shell";

const proxy = { http: "http://proxy.example.com:3128" };
const locked = "{ echo 'E: Could not get lock /var/lib/apt/lists/lock' >&2; exit 100; }";

function run(command: string, apt: string) {
  const { status, read } = shell("PACKAGES_PATIENCE=10; command_run", {
    libraries: ["rollout/reboot/command"],
    input: rebootStep("reboot", { timeout: 1, command, proxy }).input?.({ name: "cp-1" } as ListedMachine),
    programs: { "apt-get": `echo $1 >>$there/calls; ${apt}`, sleep: "touch $there/waited" },
    env: { http_proxy: "" },
  });
  return { status, calls: read("calls"), log: read("logs/reboot.log") };
}

test("apt keeps edited files and uses the proxy, which other programs do not get", () => {
  const { log } = run('apt-get upgrade; echo "other=$http_proxy"', 'cat "$APT_CONFIG"; echo "apt=$http_proxy"');
  expect(log).toContain("--force-confold");
  expect(log).toContain(`apt=${proxy.http}\nother=\n`);
});

test.each([
  [
    "repeats only the call that met a lock",
    `[[ $1 = clean || -e $there/waited ]] || ${locked}`,
    0,
    "clean\nupdate\nupdate\n",
  ],
  ["stops if the lock stays held", locked, 100, "clean\nclean\nclean\n"],
  ["does not retry a different error", "exit 100", 100, "clean\n"],
])("%s", (_, apt, status, calls) => {
  expect(run("set -eu; apt-get clean; apt-get update", apt)).toMatchObject({ status, calls });
});
