import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

/** Runs `bundled_etcd_use` on a node that has imported a bundle with these etcd tags. */
function withBundle(configured: string, tags: string[], way = "bundle") {
  const { stdout, stderr, read } = shell(
    `BUNDLE_IMPORTED=$INPUT/imported
     printf 'SOURCE=%s SHA256=%s\n' "$INPUT/bundle" "$(bundle_sha256 "$INPUT/bundle/SHA256SUMS")" \
       >"$INPUT/software/bundle.env"
     applied_save_own; shared=$(applied_shared_fingerprint)
     bundled_etcd_use
     applied_own_is_current || echo "the node looks outdated" >&2
     [ "$shared" = "$(applied_shared_fingerprint)" ] || echo "kubeadm-config changes"`,
    {
      libraries: ["shell/kube/bundled-etcd"],
      input: {
        "kubeadm.yaml": `kind: InitConfiguration\n---\netcd:\n  local:\n    imageTag: ${configured}\n`,
        "etcd-data-dir": "/var/lib/etcd\n",
        "software/way": `${way}\n`,
        "bundle/SHA256SUMS": "abc  images/kubernetes.tar\n",
        "imported/abc": ["a.test/pause:3.10", ...tags.map((tag) => `a.test/etcd:${tag}`), ""].join("\n"),
      },
      programs: { kubeadm: `echo a.test/pause:3.10; echo a.test/etcd:${configured}` },
    },
  );
  expect(stderr).toBe("");
  return { stdout, tag: /imageTag: (.*)/.exec(read("input/kubeadm.yaml"))?.[1] };
}

test("an air-gapped node uses the etcd of an older bundle, with a warning", () => {
  const { tag, stdout } = withBundle("3.7.3-0", ["3.7.0-0"]);
  expect(tag).toBe("3.7.0-0");
  expect(stdout).toMatch(/warning: using etcd 3\.7\.0-0.*a\.test\/etcd:3\.7\.3-0/);
});

test("a cluster that has kept its tag uses the etcd of a newer bundle, also for later joins", () => {
  expect(withBundle("3.7.0-0", ["3.7.3-0"])).toEqual({ tag: "3.7.3-0", stdout: "kubeadm-config changes\n" });
});

test.each([
  ["has that image too", "3.7.0-0", ["3.7.0-0", "3.7.3-0"], "bundle"],
  ["has only a different minor version", "3.7.3-0", ["3.6.16-0"], "bundle"],
  ["has only a version that cannot replace a lost member", "3.6.16-0", ["3.6.8-0"], "bundle"],
  ["is no longer used", "3.7.3-0", ["3.7.0-0"], "packages"],
])("the configured tag stays if the bundle %s", (_, tag, tags, way) => {
  expect(withBundle(tag, tags, way)).toEqual({ tag, stdout: "" });
});
