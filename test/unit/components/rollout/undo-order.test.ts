import { expect, test } from "vitest";
import { runningMachine } from "../../../support/shell/running-node";

test("a rollback restores the previous CA before it restarts the failed component", () => {
  const machine = runningMachine("control-plane", {});
  machine.write("/etc/kubernetes/pki/ca.crt", "previous CA");
  machine.input("next", "next CA");
  // `sample` is a rollout part that prints the CA with which it would restart.
  const { status, stdout, stderr } = machine.run(
    ["rollout/rollout", "rollout/keys"],
    `sample_name() { echo sample; }; sample_log() { :; }; sample_undo() { cat "$PKI/ca.crt"; }
     rollback_replace "$INPUT/next" "$PKI/ca.crt" 0644
     rollout_back sample cp-1 10.0.0.1 sample keys`,
  );
  expect(stderr).toContain("error: sample on cp-1 did not become healthy");
  expect({ status, stdout }).toEqual({ status: 1, stdout: "previous CA" });
});
