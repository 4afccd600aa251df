import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

const [before, after] = ["2026-01-01T00:00:00Z", "2026-01-03T00:00:00Z"];

test.each([
  ["has restarted", before, after, 0],
  ["has a status from before the boot", before, before, 1],
  ["has a container that is not ready", before, `${after} -`, 1],
  ["was already broken", "-", "-", 0],
])("the wait for a CNI pod that %s", (_, earlier, now, status) => {
  const kubectl = `[[ $* == *--all-namespaces* ]] || exit 0
    if [ -e $there/state/stopped ]; then times='${now}'; else times='${earlier}'; fi
    printf '%s\\n' "kube-system/kube-proxy ${after}" "kube-system/cilium $times"`;
  const result = shell(
    `MARKS=$STATE NETWORK_FLANNEL=$there/subnet.env
     network_record w-1
     touch -d 2026-01-02 $MARKS/stopped
     network_await w-1 0`,
    { libraries: ["rollout/reboot/network"], programs: { kubectl } },
  );
  expect(result.status, result.stderr).toBe(status);
  expect(result.stderr.includes("not ready since the boot: kube-system/cilium")).toBe(status === 1);
});
