import { expect, test } from "vitest";
import { own } from "../../../support/shell/own";
import { shell } from "../../../support/shell/shell";

/**
 * Runs repair_etcd_servers and returns kube-apiserver's resulting --etcd-servers. `present` is the flag's value before
 * the call. The configured etcd members are b and c.
 */
function repaired(present: string, ready = false): string {
  const { stdout, stderr } = shell(
    `MANIFESTS=$there; echo '    - --etcd-servers=${present}' >"$there/kube-apiserver.yaml"
     ${own("rollout/control-plane.sh", "repair_etcd_servers")}
     repair_etcd_servers 10.0.0.11; cat "$there/kube-apiserver.yaml"`,
    {
      libraries: ["shell/kube/api"],
      input: { "etcd-endpoints": "https://b:2379,https://c:2379\n" },
      programs: { curl: `exit ${ready ? 0 : 7}` },
    },
  );
  expect(stderr).not.toContain("error");
  return stdout.trim().replace("- --etcd-servers=", "");
}

test("updates --etcd-servers only if the API server is not ready and has no current etcd member", () => {
  expect(repaired("https://a:2379")).toBe("https://b:2379,https://c:2379");
  expect(repaired("https://a:2379", true), "the API server is ready").toBe("https://a:2379");
  expect(repaired("https://a:2379,https://b:2379"), "one endpoint is a current member").toBe(
    "https://a:2379,https://b:2379",
  );
});
