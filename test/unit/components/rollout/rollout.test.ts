import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { initConfiguration } from "../../../../components/kubeadm/configuration";
import type { ResolvedOptions } from "../../../../components/kubeadm/resolved-options";
import { securityFiles } from "../../../../components/kubeadm/security";
import { shell } from "../../../support/shell/shell";

/** Runs bash with these libraries and input files. `$there` is the test's temporary directory. */
const bash = (libraries: string[], input: Record<string, string>, lines: string) => shell(lines, { libraries, input });

/** A Secret that is encrypted with this key, as etcdctl prints it. */
const value = (key: string) =>
  `"Key" : "/registry/secrets/default/${key}"\n` +
  `"Value" : "${key === "identity" ? "k8s\\x00" : `k8s:enc:aescbc:v1:${key}:`}data"\n`;
const keysAs = (keys: string[]) => {
  const files = securityFiles(
    { encryption: { keys } },
    { "key-1": "S0VZMQ==", "key-2": "S0VZMg==", "key-3": "S0VZMw==" },
  );
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [`security/${name}`, text]));
};

describe("the encryption key that a joining node writes with", () => {
  const etcdctl = `case $* in
    *" /registry/secrets/ "*--keys-only*) grep -o '/registry/[^"]*' $there/input/stored || true ;;
    *--write-out=fields) cat $there/input/stored ;;
  esac`;
  const start = (keys: string[], secrets: string) =>
    shell('ENCRYPTION_FILE=$there/encryption.yaml; encryption_place; encryption_keys "$ENCRYPTION_FILE" | xargs', {
      libraries: ["shell/kube/encryption"],
      input: { ...keysAs(keys), stored: secrets, "etcd-endpoints": "https://a:2379\n" },
      programs: { etcdctl },
    });

  test.each([
    ["is the configured key if no Secret exists yet", ["key-1"], "", "key-1\n"],
    ["is the only key if one key is configured", ["key-1"], value("key-1"), "key-1\n"],
    ["is the old key while no Secret uses the new key", ["key-2", "key-1"], value("key-1"), "key-1 key-2\n"],
    ["is the new key once a Secret uses it", ["key-2", "key-1"], value("key-1") + value("key-2"), "key-2 key-1\n"],
    ["is identity while no Secret is encrypted yet", ["key-1", "identity"], value("identity"), "identity key-1\n"],
  ])("%s", (_, keys, secrets, order) => {
    expect(start(keys, secrets)).toMatchObject({ status: 0, stdout: order });
  });

  test("is refused if the second key is also new, because no other API server can read it", () => {
    const { status, stderr } = start(["key-3", "key-2", "key-1"], value("key-1"));
    expect(status).toBe(1);
    expect(stderr).toMatch(/no stored Secret uses .*key-2\n/);
  });

  test("is refused if stored Secrets use a key that is not configured", () => {
    const { status, stderr, there: dir } = start(["key-2"], value("key-1") + value("key-2"));
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: security\.encryption\.keys is key-2, .*Secrets use .*key-1$/m);
    expect(existsSync(join(dir, "encryption.yaml"))).toBe(false);
  });
});

describe("loading a new encryption key before a control-plane node writes with it", () => {
  // The fake API server loads the file immediately.
  const kubectl = `read -r sum _ < <(sha256sum $there/encryption.yaml)
    echo 'apiserver_encryption_config_controller_last_config_info{apiserver_id_hash="a",hash="sha256:'$sum'"} 1'`;
  const read = (now: string[], keys: string[]) =>
    shell(
      `MANIFESTS=$there ENCRYPTION_FILE=$there/encryption.yaml; cp "$INPUT/now" "$ENCRYPTION_FILE"
       encryption_read_new cp-1 192.0.2.1; encryption_keys "$ENCRYPTION_FILE" | xargs`,
      {
        libraries: ["shell/kube/encryption"],
        input: { ...keysAs(keys), now: keysAs(now)["security/encryption.yaml"] },
        programs: { kubectl },
      },
    );

  test.each([
    ["adds a new key after the current write key", ["key-1"], ["key-2", "key-1"], "key-1 key-2\n"],
    ["changes nothing if the keys are unchanged", ["key-2", "key-1"], ["key-2", "key-1"], "key-2 key-1\n"],
    ["keeps a removed key, because a later step removes it", ["key-2", "key-1"], ["key-2"], "key-2 key-1\n"],
    [
      "changes nothing if a rotation is reverted before the new key is used",
      ["key-1", "key-2"],
      ["key-1"],
      "key-1 key-2\n",
    ],
    [
      "adds identity after the current write key when encryption is being disabled",
      ["key-1"],
      ["identity", "key-1"],
      "key-1 identity\n",
    ],
  ])("%s", (_, now, keys, order) => {
    expect(read(now, keys)).toMatchObject({ status: 0, stdout: order });
  });

  test.each([
    [["key-1"], ["key-2"], /may still use .*key-1\n/],
    [["key-1"], ["key-2", "key-3", "key-1"], /current write key is key-1\n/],
  ])("refuses the change from %j to %j", (now, keys, reason) => {
    const { status, stderr, there: dir } = read(now, keys);
    expect(status).toBe(1);
    expect(stderr).toContain(`error: security.encryption.keys is ${keys.join(",")}, `);
    expect(stderr).toMatch(reason);
    expect(stderr).toContain("no key was changed");
    expect(readFileSync(join(dir, "encryption.yaml"), "utf8")).toBe(keysAs(now)["security/encryption.yaml"]);
  });
});

describe("the check of immutable settings", () => {
  const initial = { kubernetesVersion: "1.36.3" };
  const check = (options: Partial<ResolvedOptions>, etcd?: string[]) => {
    const text = (changed: Partial<ResolvedOptions>, endpoints?: string[]) =>
      initConfiguration(
        { name: "cp-1", address: "10.0.0.11" },
        "10.0.0.10:6443",
        { ...initial, ...changed },
        { etcd: endpoints },
      );
    const published = text({}).split("---\n")[1];
    return bash(
      ["shell/kube/applied-config"],
      { "kubeadm.yaml": text(options, etcd), record: `0123\n${published}` },
      "applied_refuse_immutable",
    );
  };

  test("allows changes to other settings", () => {
    const changed = { extraSans: ["a.example.com"], apiServer: { extraArgs: { v: "2" } }, featureGates: { X: true } };
    expect(check(changed)).toMatchObject({ status: 0, stderr: "" });
  });

  test.each([
    [{ podCidr: "10.9.0.0/16" }, "podSubnet: 10.244.0.0/16", "podSubnet: 10.9.0.0/16"],
    [{ dnsDomain: "a.example" }, "dnsDomain: cluster.local", "dnsDomain: a.example"],
    [{ etcd: { dataDir: "/data" } }, "dataDir: /var/lib/etcd", "dataDir: /data"],
  ])("refuses %j", (options, current, configured) => {
    const { status, stderr } = check(options);
    expect(status).toBe(1);
    expect(stderr).toMatch(new RegExp(`^error: .*created with ${current},[^:]* ${configured}$`, "m"));
  });

  test("refuses a change from stacked to external etcd", () => {
    expect(check({}, ["https://10.0.0.21:2379"]).stderr).toMatch(
      /created with dataDir: \/var\/lib\/etcd, local:,.* external:/,
    );
  });
});

test("only root can read the applied fingerprint, and a changed registry file changes the fingerprint", () => {
  const { status, stdout, stderr } = bash(
    ["shell/kube/applied-config"],
    { "kubeadm.yaml": "kind: ClusterConfiguration\n", "software/certs.d/a.test/hosts.toml": "former\n" },
    `echo old >"$STATE/applied"; chmod 644 "$STATE/applied"; applied_save_own; stat -c %a "$STATE/applied"
     applied_own_is_current && echo current
     echo other >"$INPUT/software/certs.d/a.test/hosts.toml"; applied_own_is_current || echo changed`,
  );
  expect({ status, stdout }, stderr).toEqual({ status: 0, stdout: "600\ncurrent\nchanged\n" });
});

describe("the published kubeadm configuration is unusable for a join", () => {
  const usable = (record: string, here: string[] = []) =>
    bash(
      ["shell/kube/applied-config"],
      { record, ...Object.fromEntries(here.map((name) => [`security/${name}`, ""])) },
      `NODE_SECURITY=$INPUT/security; sed -i "s|/etc/kubernetes/security|$NODE_SECURITY|" "$APPLIED"; if applied_is_unusable; then echo no; else echo yes; fi`,
    ).stdout;
  const record =
    "0123\napiServer:\n  - name: audit-policy-file\n    value: /etc/kubernetes/security/audit-policy-a1.yaml\n";

  test("if it refers to a file that the machine does not have", () => {
    expect(usable(record)).toBe("no\n");
    expect(usable(record, ["audit-policy-a1.yaml"])).toBe("yes\n");
  });

  test("while no node has run with it", () => {
    expect(usable(record.replace("0123", "unverified"), ["audit-policy-a1.yaml"])).toBe("no\n");
  });
});
