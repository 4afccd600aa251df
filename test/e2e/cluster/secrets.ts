import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll } from "../../support/process";
import { logins } from "./again";

/**
 * Tests that secrets do not leak and that SSH host keys are verified. `firstUp` returns the output of the first update.
 * `keys` is the minimum number of private keys in the state.
 */
export function keepsSecrets(lab: Lab, firstUp: () => string, keys: number): void {
  // A change that makes `pulumi up` fail, because dnsDomain is immutable.
  const newDnsDomain = { cluster: { dnsDomain: "elsewhere.test" } };
  let leaks: (text: string) => string[];

  test("the exported state contains no secret without --show-secrets", async () => {
    const shown = (await lab.pulumi("stack", "export", "--show-secrets")).stdout;
    const found: Any[] = JSON.parse(shown).deployment.resources.filter(
      ({ type }: Any) => type === "tls:index/privateKey:PrivateKey",
    );
    expect(found.length).toBeGreaterThanOrEqual(keys);
    leaks = search(found.flatMap(({ outputs }) => [plain(outputs.privateKeyPem), plain(outputs.privateKeyOpenssh)]));
    expect(leaks(shown).length, "the search finds plaintext keys").toBeGreaterThan(found.length);
    expect(leaks(Buffer.from(shown).toString("base64")).length, "the search finds encoded keys").toBeGreaterThan(0);
    expect(leaks((await lab.pulumi("stack", "export")).stdout)).toEqual([]);
  });

  test("the output of an update contains no secret", () => {
    expect(firstUp()).toContain("created");
    expect(leaks(firstUp())).toEqual([]);
  });

  test("a preview shows the changed value, but no secret or script source", async () => {
    const undo = lab.configure(newDnsDomain);
    const { status, output } = await lab.pulumi("preview", "--diff");
    undo();
    expect(status, output).toBe(0);
    expect(output).toContain("elsewhere.test");
    expect(leaks(output)).toEqual([]);
    expect(output).not.toContain("set -euo pipefail");
  });

  test("a failed step reports the reason, shows no secret and does not change the cluster", async () => {
    const before = await processes(lab);
    const undo = lab.configure(newDnsDomain);
    const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
    undo();
    expect(status).not.toBe(0);
    expect(output).toMatch(/error: .*created with dnsDomain: cluster\.local\b.* dnsDomain: elsewhere\.test/);
    expect(output).not.toContain("set -euo pipefail");
    expect(leaks(output)).toEqual([]);
    await lab.up();
    expect(await processes(lab), "no process was restarted").toEqual(before);
  });

  test("only root can read the private keys on a machine, and no log contains a key", async () => {
    // Skip /run/containerd: it only has mounts of the containers' root file systems, whose data is stored elsewhere.
    const slow = { deadline: 300 };
    const files = "find /etc /root /home /opt /run /tmp /var -path /run/containerd -prune -o -type f -size -2M";
    for (const machine of lab.machines) {
      const keys = (
        await lab.on(machine, `${files} -print0 | xargs -0 grep -lI 'PRIVATE KEY-----' || true`, slow)
      ).trim();
      expect(keys.split("\n"), "the search finds keys").toContain("/etc/ssh/ssh_host_ed25519_key");
      const open = await lab.on(machine, `xargs -d '\\n' -I{} find {} -perm /077`, { input: keys });
      expect(open, machine).toBe("");
      const journal = await lab.on(machine, "journalctl --output=cat; cat /var/log/kubeadm-ha/* 2>/dev/null || true");
      expect(leaks(journal), machine).toEqual([]);
    }
  });

  test("does not log in to a machine whose host key has changed, and reports the mismatch", async () => {
    const key = "/etc/ssh/ssh_host_ed25519_key";
    await lab.on(
      "cp-3",
      `cp -p ${key} /root/host_key; echo y | ssh-keygen -q -t ed25519 -N '' -f ${key}; systemctl restart ssh`,
    );
    const before = await logins(lab);
    const join = await lab.urn("cp-3-join");
    const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview", "--replace", join);
    const meanwhile = await logins(lab);
    await lab.on("cp-3", `mv /root/host_key ${key}; systemctl restart ssh`);
    expect(status).not.toBe(0);
    expect(output).toContain("host key mismatch");
    expect(leaks(output)).toEqual([]);
    expect(meanwhile).toEqual(before);

    // The failed run left the Pulumi state unchanged, so the join command runs again only with --replace.
    await lab.up("--replace", join);
    await poll("the logins for the script archive and the join on cp-3", 10, async () =>
      expect(await logins(lab)).toEqual({ ...before, "cp-3": before["cp-3"] + 2 }),
    );
  });
}

/**
 * Returns the process IDs of kube-apiserver and etcd, and a checksum of all manifests, for each control-plane node.
 * kube-controller-manager and kube-scheduler are omitted, because they restart if they lose their leader lease on a
 * busy computer.
 */
async function processes(lab: Lab): Promise<string[]> {
  const ids = "pgrep -f '^(kube-apiserver|etcd) ' | sort -n; cat /etc/kubernetes/manifests/*.yaml | sha256sum";
  return Promise.all(lab.controlPlanes.map((name) => lab.on(name, ids)));
}

/**
 * Returns a function that searches a string for these keys and for any other private key, in plain text and in base64.
 * The function returns labels, so that a failure report does not print the keys.
 */
function search(keys: string[]): (text: string) => string[] {
  const marks = new Map<string, string>();
  const inBase64 = (name: string, text: string) => {
    // The base64 form of a substring depends on its offset modulo 3, so search for all three forms. Drop the first and
    // last characters of each form, because they depend on the surrounding bytes.
    for (const shift of [0, 1, 2])
      marks.set(
        Buffer.from(" ".repeat(shift) + text)
          .toString("base64")
          .slice(4, -4),
        name,
      );
  };
  marks.set("PRIVATE KEY-----", "a private key");
  inBase64("a private key in base64", "PRIVATE KEY-----");
  keys.forEach((pem, i) => {
    const lines = pem.split("\n").filter((line) => line.length >= 40);
    // Search for the last full line of the PEM key, which is random in every key format. The first line can be the same
    // for all keys of one type.
    const line = lines[lines.length - 1];
    marks.set(line, `key ${i}`);
    inBase64(`key ${i} in base64`, line);
  });
  return (text) => [...marks].filter(([mark]) => text.includes(mark)).map(([, name]) => name);
}

/** Unwraps a private key from `stack export --show-secrets`, which encodes the value of a secret as JSON. */
function plain(secret: Any): string {
  const text = typeof secret === "string" ? secret : JSON.parse(secret.plaintext);
  if (typeof text !== "string" || !text.includes("PRIVATE KEY"))
    throw new Error("expected a private key in this output of a tls.PrivateKey resource");
  return text;
}
