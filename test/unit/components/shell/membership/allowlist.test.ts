import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/** The control planes that others wait for, where the cluster has these Nodes, and this list. */
const awaited = (nodes: string[], list: string[], after = "") =>
  shell(
    `kube() { case "$*" in *configmap*) printf '%s\\n' ${list.map((line) => `'${line}'`).join(" ")} --${after} ;; esac; }
     kube_control_planes() { printf '%s\\n' ${nodes.map((line) => `'${line}'`).join(" ")}; }
     allowlist_control_planes`,
    { libraries: ["shell/membership/allowlist"] },
  );
const nodes = ["cp-1 10.0.0.11", "cp-2 10.0.0.12", "cp-3 10.0.0.13"];

test("nobody waits for a control plane that is to leave, and may be dead", () => {
  expect(awaited(nodes, ["cp-1 10.0.0.11", "cp-3 10.0.0.13", "w-1 10.0.0.21"]).stdout).toBe(
    "cp-1 10.0.0.11\ncp-3 10.0.0.13\n",
  );
});

test("all are waited for where nobody has told a list yet", () => {
  expect(awaited(nodes, []).stdout).toBe(`${nodes.join("\n")}\n`);
});

test("where the API does not answer nobody is taken for none", () => {
  const run = shell("kube() { return 1; }; allowlist_control_planes && echo none || echo silent", {
    libraries: ["shell/membership/allowlist"],
  });
  expect(run.stdout).toBe("silent\n");
});
