import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { expect, test } from "vitest";
import { LabHome } from "../../support/lab-home";

/** Runs lab/summary with a fake Pulumi and this fake kubectl, and checks that it leaves no kubeconfig behind. */
function summary(stack: string, kubectl: string) {
  const home = new LabHome();
  const env = { STACK: stack, TMPDIR: join(home.cache, "tmp") };
  const install = (path: string, lines: string) => {
    const file = home.bash(`echo $CACHE/${path}`, env);
    mkdirSync(dirname(file), { recursive: true });
    home.program(relative(join(home.path, "bin"), file), lines);
  };
  writeFileSync(home.bash("lab_json", env), "{}");
  install(
    "pulumi/$PULUMI/pulumi",
    `case "$PULUMI_STACK $*" in
       "${stack} stack output endpoint") echo 10.89.40.10:6443 ;;
       "${stack} stack output kubeconfig --show-secrets") echo admin-key ;;
       *) exit 1 ;;
     esac`,
  );
  install("bin/kubernetes-$KUBERNETES/kubectl", kubectl);
  const result = home.script("summary", env);
  expect(readdirSync(env.TMPDIR)).toEqual([]);
  return result;
}

test.each([
  ["lab", "make kubeconfig"],
  ["x", "make kubeconfig STACK=x"],
])("prints the endpoint, the nodes and the next command for stack %s", (stack, next) => {
  const { status, stdout, stderr } = summary(stack, 'grep -qx admin-key "$2" && echo "cp-1 Ready"');
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(stdout).toMatch(/10\.89\.40\.10:6443.*cp-1 Ready.*eval/s);
  expect(stdout).toContain(`eval "$(${next})"`);
  expect(stdout).not.toContain("admin-key");
});

test("warns but succeeds if the nodes cannot be listed", () => {
  const { status, stdout, stderr } = summary("x", "exit 1");
  expect(status).toBe(0);
  expect(stderr).toMatch(/warning: .*make status STACK=x/);
  expect(stdout).toContain("make kubeconfig STACK=x");
});
