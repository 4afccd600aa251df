import { describe, expect, test } from "vitest";
import { securityFiles } from "../../../../../components/kubeadm/security";
import { shell } from "../../../../support/shell/shell";

const secrets = { "key-1": "S0VZMQ==", "key-2": "S0VZMg==" };
const filesOf = (keys: string) => securityFiles({ encryption: { keys: keys.split(" ") } }, secrets);

// Each API server reports the file in loaded/. Every query also counts as a reload, so the next query sees the change.
const kubectl = `case $* in
  *"--raw /metrics"*)
    [[ $* =~ https://10.0.0.(.): ]] && node=cp-\${BASH_REMATCH[1]}
    sum=$(sha256sum <$there/input/loaded/$node | cut -d' ' -f1)
    echo "apiserver_encryption_config_controller_last_config_info{id=\\"a\\",hash=\\"sha256:$sum\\"} 1"
    cp $there/input/nodes/$node $there/input/loaded/$node ;;
  *"create secret"*) sed -nE 's/.*- (name: )?(key-.|identity).*/\\2/p' $there/input/loaded/cp-1 | head -n 1 >$there/input/stored ;;
  *"delete secret"*) : >$there/input/stored ;;
  *configmap*) ;;
  *) for node in $(ls $there/input/loaded); do echo "$node 10.0.0.\${node#cp-}"; done ;;
esac`;
const etcdctl = `key=$(cat $there/input/stored)
[ -n "$key" ] || exit 0
case $* in
  *--write-out=fields*) printf '"Key" : "/registry/secrets/a/b"\\n"Value" : "k8s:enc:secretbox:v1:%s:x"\\n' "$key" ;;
  *"/registry/secrets/ "*) echo /registry/secrets/a/b ;;
esac`;

/** `nodes` are the keys of cp-1, cp-2 and so on. `stored` is the key of the only Secret. */
function run(nodes: string[], keys: string, lines: string, stored = "") {
  const input: Record<string, string> = { stored, "etcd-endpoints": "https://etcd:2379" };
  for (const [name, text] of Object.entries(filesOf(keys))) input[`security/${name}`] = text;
  for (const [i, own] of nodes.entries())
    for (const folder of ["nodes", "loaded"]) input[`${folder}/cp-${i + 1}`] = filesOf(own)["encryption.yaml"];
  const { status, stderr, read } = shell(
    `sleep() { SECONDS=$((SECONDS + 70)); }
     each() { for ENCRYPTION_FILE in "$INPUT"/nodes/*; do "$1" "\${ENCRYPTION_FILE##*/}" "10.0.0.\${ENCRYPTION_FILE##*-}"; done; }
     trap 'for file in "$INPUT"/nodes/*; do encryption_keys "$file" | xargs; done >$there/after' EXIT
     ${lines}`,
    { libraries: ["shell/kube/encryption"], input, programs: { kubectl, etcdctl }, before: "MANIFESTS=$there" },
  );
  return { status, stderr, nodes: read("after").trim().split("\n"), stored: read("input/stored") };
}

const rollOut = "each encryption_read_new; each encryption_write_first";

describe.each([
  ["key-1", "key-2"],
  ["key-1", "identity"],
])("reverting an unfinished rotation from %s to %s", (old, next) => {
  const [reads, writes] = [`${old} ${next}`, `${next} ${old}`];

  test("keeps a write key that no Secret uses yet, and names the fix", () => {
    const { status, stderr, nodes } = run([writes, reads], old, "each encryption_write_first");
    expect({ status, nodes }).toEqual({ status: 1, nodes: [writes, reads] });
    expect(stderr).toContain(`keys: [${old}, ${next}]`);
  });

  test.each([
    [old, old, old],
    [reads, old, reads],
    [writes, reads, reads],
    [writes, writes, writes],
    [reads, writes, writes],
    [writes, writes, old],
  ])("the fix works from [%s], [%s] and [%s]", (...before) => {
    expect(run(before, reads, rollOut)).toMatchObject({ status: 0, nodes: [reads, reads, reads] });
  });

  test("removes the key once no API server writes with it", () => {
    expect(run([reads, reads], old, "each encryption_write_first")).toMatchObject({ status: 0, nodes: [old, old] });
  });

  test("keeps the key while a different API server writes with it", () => {
    expect(run([reads, writes], old, "each encryption_write_first")).toMatchObject({
      status: 1,
      nodes: [reads, writes],
    });
  });
});

test.each([
  ["key-1", "key-2 key-1", "key-1 key-2"],
  ["key-1", "key-1 key-2", "key-1 key-2"],
  ["key-2 key-1", "key-2 key-1", "key-2 key-1"],
])("a node that joins [%s] with [%s] while no Secret exists gets [%s]", (running, keys, placed) => {
  const result = run([running], keys, "ENCRYPTION_FILE=$INPUT/nodes/cp-2; encryption_place");
  expect(result).toMatchObject({ status: 0, nodes: [running, placed], stored: "" });
});
