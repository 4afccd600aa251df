import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { Sandbox } from "./shell/sandbox";

/**
 * Makes this process use a fake Pulumi that exports `state`, and a fake ssh. `answers` has the output of each remote
 * script, by its first argument, or `facts` without arguments. The preview shows changes if `pending` is set.
 */
export function fakeStack(state: unknown, answers: Record<string, string>, pending = false) {
  const sandbox = new Sandbox({
    pulumi: `echo "$*" >>$there/pulumi
case $1 in stack) cat $there/state ;; preview) exit ${Number(pending)} ;; esac`,
    ssh: `action=$(sed -n '2s/^set -- //p')
echo "$action" >>$there/ssh
echo "== kubeadm-ha"
cat "$there/answers/\${action:-facts}" 2>/dev/null || true`,
  });
  sandbox.write("state", JSON.stringify(state));
  for (const [action, text] of Object.entries(answers)) sandbox.write(`answers/${action}`, text);
  vi.stubEnv("PATH", `${join(sandbox.there, "bin")}:${process.env.PATH}`);
  vi.stubEnv("KUBEADM_HA_PULUMI", "pulumi");
  const printed: string[] = [];
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, "write").mockImplementation((text) => printed.push(`${text}`) > 0),
  );
  onTestFinished(() => {
    vi.unstubAllEnvs();
    for (const spy of spies) spy.mockRestore();
  });
  return {
    printed: () => printed.join(""),
    actions: () => sandbox.read("ssh").split("\n"),
    /** The names of the resources that were marked to run again. */
    tainted: () => [...sandbox.read("pulumi").matchAll(/::([\w-]+)(?=\s)/g)].map(([, name]) => name).sort(),
    updated: () => /^up /m.test(sandbox.read("pulumi")),
  };
}
