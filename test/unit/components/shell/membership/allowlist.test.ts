import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/**
 * Runs allowlist_control_planes, which prints the control-plane nodes that scripts must wait for. `nodes` has the
 * cluster's Nodes, and `list` has the allowed nodes.
 */
function awaited(nodes: string[], list: string[]) {
  const kubectl = `case $* in
    *" get configmap "*) echo '${list.join("\n")}' ;;
    *" get nodes "*) echo '${nodes.map((line) => line.replace(/ (.*)/, ' "$1"')).join("\n")}' ;;
  esac`;
  return shell("allowlist_control_planes", { libraries: ["shell/membership/allowlist"], programs: { kubectl } });
}

const nodes = ["cp-1 10.0.0.11", "cp-2 10.0.0.12", "cp-3 10.0.0.13"];

test("omits a control-plane node that is being removed, because it may be down", () => {
  expect(awaited(nodes, ["cp-1 10.0.0.11", "cp-3 10.0.0.13", "w-1 10.0.0.21"]).stdout).toBe(
    "cp-1 10.0.0.11\ncp-3 10.0.0.13\n",
  );
});

test("returns all control-plane nodes if no allowlist exists yet", () => {
  expect(awaited(nodes, []).stdout).toBe(`${nodes.join("\n")}\n`);
});

test("fails instead of returning an empty list if the API is unreachable", () => {
  const run = shell("allowlist_control_planes && echo succeeded || echo failed", {
    libraries: ["shell/membership/allowlist"],
    programs: { kubectl: "exit 1" },
  });
  expect(run.stdout).toBe("failed\n");
});
