import { expect, test } from "vitest";
import { Removals } from "../../../../components/remote/run-on-delete";
import { hostKey, sshKey } from "../../../support/fixtures";

test("updated() rejects if an old delete command would run for a listed machine that has no removal step", async () => {
  const machine = { name: "lb-1", address: "192.0.2.10", instanceId: "i-1", ssh: { hostKey, privateKey: sshKey } };
  const command = "bash -s -- lb-1 'fix' 'bash -s -- lb-1 # load-balancer/leave.sh'";
  const unguarded = Promise.resolve([{ name: "prod-lb-1-leave", command, trigger: "i-1", instance: "i-1" }]);
  const removals = Object.assign(new Removals(Promise.resolve({})), { unguarded });
  removals.withoutRemoval("removeBalancer", machine);
  await expect(Promise.all(removals.updated())).rejects.toThrow('this update would replace "prod-lb-1-leave"');
});
