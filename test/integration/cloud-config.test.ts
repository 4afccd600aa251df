import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { userData } from "../../components/machines/aws/user-data";
import { findCloudInitProblems } from "../../components/machines/vm/cloud-config-checks";
import { readLabFacts } from "../../lab/machines/facts";
import { buildCloudImages, cloudImage, cloudSystems } from "../support/cloud-init/image";
import { cloudConfigs } from "../support/cloud-init/texts";
import { root } from "../support/place";
import { output } from "../support/process";

// What the parser, the merge rules and the schema of the real cloud-init make of our user data.

const facts = readLabFacts();
const boot = {
  hostname: "cp-1",
  hostKey: { private: "PRIVATE\n", public: "PUBLIC" },
  authorizedKeys: ["our key"],
  etcdVolume: { id: "vol-1", script: "script\n", unit: "unit\n" },
};
const ours = {
  hostname: "cp-1",
  ssh_keys: { ecdsa_private: "PRIVATE\n", ecdsa_public: "PUBLIC" },
  ssh_authorized_keys: expect.arrayContaining(["our key"]),
};
const isAccepted = (text) => findCloudInitProblems(text, { name: "admin", isFromImage: true }).length === 0;

beforeAll(() => buildCloudImages(facts), 1_200_000);

describe.each(cloudSystems)("cloud-init of %s", (system) => {
  async function read(texts: string[], checksSchema = false) {
    const script = readFileSync(join(root, "test/support/cloud-init/read.py"), "utf8");
    const cases = texts.map((text) => ({ text, userData: userData({ ...boot, cloudInit: text }), checksSchema }));
    const container = [facts.engine, "run", "--rm", "--interactive", "--network=none", cloudImage(system)];
    return JSON.parse(await output([...container, "python3", "-c", script], { input: JSON.stringify(cases) }));
  }

  test("reads each word as it was typed, and the result matches its schema", async () => {
    const text = `runcmd:
  - [lvchange, -a, y, data/etcd]
  - [chown, 0:0, /data, 08, 1234e56]
  - [test, a, "=", a]
  - echo Grüße 🙂
`;
    const [withText, without] = await read([text, ""], true);
    expect(withText.merged.runcmd).toEqual([
      ["lvchange", "-a", "y", "data/etcd"],
      ["chown", "0:0", "/data", "08", "1234e56"],
      ["test", "a", "=", "a"],
      "echo Grüße 🙂",
    ]);
    for (const result of [withText, without]) expect(result).toMatchObject({ merged: ours, errors: "" });
  });

  test("renders a Jinja template, even if its list of keys turns out to be empty", async () => {
    const text = `\n## template: jinja
#cloud-config
fqdn: "{{ v1.local_hostname }}.example.com"
ssh_authorized_keys:
{% for key in v1.public_ssh_keys %}
  - {{ key }}
{% endfor %}
`;
    expect(isAccepted(text)).toBe(true);
    const [{ merged }] = await read([text]);
    expect(merged).toMatchObject({ ...ours, fqdn: "cp-1.example.com", manage_etc_hosts: "localhost" });
  });

  test("applies the keys of both parts, whatever merge rules the user has, and the user's own defaults", async () => {
    const rules = ["", "merge_how: dict(replace)+list()", "merge_type: dict()+list()+str()"];
    for (const { merged } of await read(
      rules.map((rule) => `${rule}\nssh_authorized_keys: [own]\nmanage_etc_hosts: true`),
    )) {
      expect(merged).toMatchObject({ ...ours, manage_etc_hosts: { python: "True" } });
      expect(merged.ssh_authorized_keys).toContain("own");
    }
  });

  test("gets our login, host key and volume if the user's text is invalid", async () => {
    const texts = ["a: [", "a: =", "ssh_keys: x\nssh_authorized_keys:", "runcmd: [a: b]\nwrite_files: [1]"];
    for (const { merged, parts } of await read([...texts, "## template: jinja\n#cloud-config\na: {{ b"])) {
      expect(merged).toMatchObject(ours);
      expect(parts["kubeadm-ha-boot"]).toMatchObject({
        type: "text/cloud-boothook",
        text: expect.stringContaining("\nunit\n"),
      });
      expect(parts["kubeadm-ha-run"].text).toContain("etcd-volume.sh vol-1");
    }
  });

  test("reads the same from the user data as from the user's text, and can read every text that we accept", async () => {
    const texts = fc.sample(cloudConfigs, { seed: Number(process.env.SEED ?? 1), numRuns: 1500 }).filter(isAccepted);
    expect(texts.length).toBeGreaterThan(300);
    const results = await read(texts);
    expect(texts.filter((_, i) => results[i].alone === null)).toEqual([]);
    for (const [i, { alone, merged, parts }] of results.entries()) {
      const text = JSON.stringify(texts[i]);
      expect(parts.cloudInit.text).toBe(texts[i]);
      for (const key of Object.keys(alone)) expect(merged[key], text).toEqual(alone[key]);
      expect(merged, text).toMatchObject(ours);
    }
  });
});
