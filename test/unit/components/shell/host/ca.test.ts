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

const bundle = (letters) =>
  letters.replace(/./g, "-----BEGIN CERTIFICATE-----\nshared\n$&\n-----END CERTIFICATE-----\n");

test.each([
  ["a", "ab", true, true],
  ["ab", "ba", true, true],
  ["ba", "b", true, true],
  ["a", "ba", true, false],
  ["ab", "b", true, false],
  ["ab", "c", false, false],
])(
  "with the CAs %s, the input %s is of the same cluster: %s, and can be installed: %s",
  (installed, given, same, safe) => {
    const machine = new Elsewhere();
    machine.write("/etc/kubernetes/pki/ca.crt", bundle(installed).replaceAll("\n", "\r\n"));
    machine.input("pki/ca.crt", bundle(given));
    const succeeds = (line) => machine.run(["shell/kube/foreign"], line).status === 0;
    expect(succeeds("foreign_refuse_cluster")).toBe(same);
    expect(succeeds('ca_use_given; ca_require_phase "$PKI/ca.crt" "$INPUT/pki/ca.crt"')).toBe(safe);
  },
);

test("only the stack with the current CA can reset a machine that joined before a rotation", () => {
  const machine = new Elsewhere();
  machine.write("/var/lib/kubeadm-ha/old", bundle("a"));
  machine.write("/etc/kubernetes/pki/ca.crt", bundle("b"));
  machine.run(["shell/host/ca"], 'ca_remember "$STATE/old" "$PKI/ca.crt"');
  const statuses = ["a", "b", "c"].map((given) => {
    machine.input("pki/ca.crt", bundle(given));
    return machine.run(["shell/reset/machine"], 'reset_refuse_foreign "$(node_fingerprint "$STATE/old")" "$PKI/ca.crt"')
      .status;
  });
  expect(statuses).toEqual([1, 0, 1]);
});
