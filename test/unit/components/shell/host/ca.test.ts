import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

test.each([
  ["a\nb\n", 0],
  ["a\r\nb\n", 0],
  ["a\r\nb\r\n", 0],
  ["a\r\nc\r\n", 1],
])(
  "comparing the installed CA %j, or only its checksum, with the configured CA gives status %i",
  (installed, status) => {
    const machine = new Elsewhere();
    const checksum = createHash("sha256").update(installed).digest("hex");
    machine.input("pki/ca.crt", "a\nb\n");
    expect(machine.run(["shell/reset/machine"], `reset_refuse_foreign ${checksum} missing`).status).toBe(status);
    machine.write("/etc/kubernetes/pki/ca.crt", installed);
    expect(machine.run(["shell/kube/foreign"], "foreign_refuse_cluster").status).toBe(status);
  },
);
