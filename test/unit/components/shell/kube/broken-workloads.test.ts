import { expect, test } from "vitest";
import { runningMachine, runOn, state } from "../../../../support/shell/running-node";
import { shell } from "../../../../support/shell/shell";

const rejected = `echo 'Error from server (InternalError): failed calling webhook "policy.example.com"' >&2; exit 1`;
const run = (code: string, kubectl: string) =>
  shell(`sleep() { SECONDS=$((SECONDS + 10)); }; MANIFESTS=$there; ${code}`, {
    libraries: ["shell/kube/api", "shell/kube/await-node"],
    programs: { kubectl },
  });

test("a node does not wait for the user's pods in kube-system", () => {
  const pods = (ready) =>
    `[[ $* == *" get "* ]] && printf '%s\\n' 'pod/agent-x Running False' 'pod/kube-proxy-x Running ${ready}'`;
  expect(["True", "False"].map((ready) => run("kube_pods_ready cp-1 kube-system", pods(ready)).status)).toEqual([0, 1]);
});

test.each([
  ["an update", "kube_retry cordon cp-1"],
  ["the pod network of a new node", "kube_await_node cp-1 kube-flannel"],
])("a webhook that blocks %s is named, and ends the wait early", (_, code) => {
  const { stderr } = run(code, `[[ $* == *" get "* ]] || { ${rejected}; }`);
  expect(stderr).toMatch(/^still waiting.*policy.example.com.*\nerror: stopped waiting.*policy.example.com/);
});

test.each([
  ["all writes", `[[ $* == *" get "* ]] || { ${rejected}; }`],
  ["creation", `case $* in *" create "* | *--force*) ${rejected} ;; *" replace "*) echo immutable; exit 1 ;; esac`],
])("a webhook that blocks %s does not stop a restore, which deletes nothing that it cannot recreate", (_, kubectl) => {
  const machine = runningMachine("control-plane", { kubectl });
  machine.write(`${state}/restore/nodes.yaml`, "items:\n- kind: Node\n");
  expect(runOn(machine, "cli/restore/restore.sh reapply-nodes")).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(/note: .*policy.example.com/),
  });
  // Webhooks do not apply to admission policies.
  expect(machine.read("calls")).not.toMatch(/--force|delete (?!validatingadmissionpolicy)/);
});
