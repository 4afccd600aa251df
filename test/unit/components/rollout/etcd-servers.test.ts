import { expect, test } from "vitest";
import { own } from "../../../support/shell/own";
import { shell } from "../../../support/shell/shell";

/** What an API server with these members of an external etcd is told to use, where those of today are b and c. */
function mended(present: string, ready = false): string {
  const { stdout, stderr } = shell(
    `MANIFESTS=$there; echo '    - --etcd-servers=${present}' >"$there/kube-apiserver.yaml"
     kube_ready_at() { ${ready}; }
     ${own("rollout/control-plane.sh", "repair_etcd_servers")}
     repair_etcd_servers 10.0.0.11; cat "$there/kube-apiserver.yaml"`,
    { input: { "etcd-endpoints": "https://b:2379,https://c:2379\n" } },
  );
  expect(stderr).not.toContain("error");
  return stdout.trim().replace("- --etcd-servers=", "");
}

test("an API server that knows no living member of its etcd is told of them", () => {
  expect(mended("https://a:2379")).toBe("https://b:2379,https://c:2379");
  expect(mended("https://a:2379", true), "it serves").toBe("https://a:2379");
  expect(mended("https://a:2379,https://b:2379"), "it knows one").toBe("https://a:2379,https://b:2379");
});
