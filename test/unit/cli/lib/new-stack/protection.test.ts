import { expect, test } from "vitest";
import { prepareInput } from "../../../../../cli/lib/check/input";
import { targetOfConfig } from "../../../../../cli/lib/check/target";
import { protectionSettings } from "../../../../../cli/lib/new-stack/protection";
import { checkConfig } from "../../../../../stacks/program/config";
import { staticConfig } from "../../../../support/fixtures";
import { shell } from "../../../../support/shell/shell";

const large = { cpus: 64, memory: 262_144 };

test.each([
  [{ cpus: 2, memory: 1900 }, "70m", "256Mi"],
  [{ cpus: 8, memory: 16_000 }, "130m", "1600Mi"],
  [large, "500m", "2048Mi"],
])("the smallest machine, %j, sizes the reservations", (machine, cpu, memory) => {
  expect(protectionSettings([large, machine], {}).kubelet.kubeReserved).toEqual({ cpu, memory });
});

test("the user's own reservations and shutdown periods are not mixed with the defaults", () => {
  const kubelet = { reservedSystemCPUs: "0", shutdownGracePeriod: "5s" };
  expect(protectionSettings([large], { kubelet })).toEqual({ kubelet });
});

test.each([
  ["an existing stack that runs workloads on the control plane", { schedulable: true }, 2],
  ["a stack from init", { schedulable: true, ...protectionSettings([large], {}) }, 0],
  ["a dedicated control plane", {}, 0],
])("the advice of check for %s", (_, cluster, warnings) => {
  const target = targetOfConfig(checkConfig({ ...staticConfig, cluster: { ...staticConfig.cluster, ...cluster } }));
  const input = prepareInput(target)(target.machines.find(({ role }) => role === "control-plane"));
  const { status, stdout } = shell("host_reservations; host_shutdown", { libraries: ["../cli/lib/check/host"], input });
  expect([status, stdout.match(/^warning/gm)?.length ?? 0]).toEqual([0, warnings]);
});
