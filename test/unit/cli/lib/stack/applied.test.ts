import { describe, expect, test } from "vitest";
import { readRevisions } from "../../../../../cli/lib/stack/applied";
import { parseRevision } from "../../../../../cli/lib/stack/revision";
import { requireCluster } from "../../../../../cli/lib/stack/stack";
import { StackState } from "../../../../../cli/lib/stack-state";
import { encryptionConfiguration } from "../../../../../components/kubeadm/security";
import { renderStep } from "../../../../../components/remote/render";
import { computeRevision, identifyInput } from "../../../../../components/rollout/revision";
import { runCli } from "../../../../support/cli";
import { fakeStack } from "../../../../support/cli-on-state";
import { readFixture } from "../../../../support/releases/releases";
import { Elsewhere } from "../../../../support/shell/elsewhere";

const named = (state, name) => state.deployment.resources.find(({ urn }) => urn.endsWith(`::test-rollout-${name}`));
const revisionsIn = (state) => readRevisions(new StackState(state), requireCluster(new StackState(state)));

/** Unpacks the input of a step with bash, installs it as a rollout does, and returns what the machine reports. */
function reportAfter(stdin: string) {
  const machine = new Elsewhere();
  machine.note("unpack", `${stdin.match(/^files=\$\(base64.*?^eval "\$files"$/gms)?.at(-1)}\n`);
  const { status, stdout, stderr } = machine.run(
    ["shell/kube/applied-config"],
    `dir=$SCRIPT_ROOT
mkdir -p "$INPUT"/{pki,security,software,patches,approver,snapshots} "$STATE" "$PKI"
. "$dir/../unpack"
# Release 0.3 hashed this script. applied-config.sh now inserts its checksum.
rm -f "$INPUT/approver/approve.sh"
cp "$INPUT/pki/ca.crt" "$PKI" && cp -r "$INPUT/security" /etc/kubernetes/
applied_save_own
baseline_revision`,
  );
  expect(status, stderr).toBe(0);
  return parseRevision(stdout);
}

describe.each(["0.3", "0.4", "0.5", "0.6"])("the state of release %s", (version) => {
  const { state } = readFixture(version, "stack");
  test.each(["cp-2", "worker-1"])("expects what %s reports after its rollout", (name) => {
    const found = reportAfter(JSON.parse(named(state, name).inputs.stdin.plaintext));
    expect(found.cas).toHaveLength(1);
    expect(revisionsIn(state)[name]).toEqual(found);
  });
});

test("the state and a machine agree on files with quotes, Windows line endings and several keys", () => {
  const { state } = readFixture("0.4", "stack");
  const input = {
    "kubeadm.yaml": `a: 'it''s'\nprintf '%s\\n' x >"$dir"/input/software/way\n\n`,
    "patches/etcd+merge.yaml": "b: \\'ü$1",
    "patches/Z.yaml": "",
    "pki/apiserver-etcd-client.crt": "client\n",
    "pki/ca.crt": ["AA\r\nBB", "CC"]
      .map((text) => `-----BEGIN CERTIFICATE-----\r\n${text}\r\n-----END CERTIFICATE-----\r\n`)
      .join(""),
    "security/encryption.yaml": encryptionConfiguration(["2", "key-1", "identity"], { 2: "Yg==", "key-1": "+/8=" }),
  };
  const remote = { id: "x", instanceId: "x" };
  const stdin = renderStep({ script: "x.sh", sources: { "x.sh": "" }, input, deadline: 60, remote });
  named(state, "cp-1").inputs.stdin.plaintext = JSON.stringify(stdin);
  const found = reportAfter(stdin);
  expect(found.keys.map(({ name }) => name)).toEqual(["2", "key-1", "identity"]);
  expect(revisionsIn(state)["cp-1"]).toEqual(found);
  expect(computeRevision(input)).toEqual(found);
});

test("a recorded revision is expected only after the machine's step has run with that input", () => {
  const { state } = readFixture("0.5", "stack");
  const revision = { settings: "recorded", cas: [], keys: [] };
  const input = identifyInput(named(state, "cp-1").inputs.triggers[2]);
  const { parent } = state.deployment.resources.find(({ urn }) => urn.endsWith("::test-rollout"));
  state.deployment.resources.push({
    urn: parent.replace(/::test$/, "$kubeadm-ha:index:StateRecord::test-rollout-revisions-record"),
    parent,
    outputs: { record: { "cp-1": { input, revision }, "cp-2": { input, revision } } },
  });
  expect(revisionsIn(state)).toEqual({ "cp-1": revision });
});

test("nothing is expected of a machine that an unfinished rollout may have changed", () => {
  const { state } = readFixture("0.4", "stack");
  named(state, "control-plane-settings").id = "replaced";
  expect(Object.keys(revisionsIn(state))).toEqual(["worker-1"]);
});

test("repair names a machine with old settings although its baseline shows no drift", async () => {
  const stack = fakeStack(readFixture("0.4", "stack").state, { show: "revision-settings old\n" });
  expect(await runCli("repair", "cp-2")).toBe(1);
  expect(stack.printed()).toMatch(/^cp-2: .*snapshot.*repair --rerun settings cp-2 --yes/);
});

test("repair --rerun settings repeats the rollout only on the named machine", async () => {
  const stack = fakeStack(readFixture("0.4", "stack").state, {});
  expect(await runCli("repair", "--rerun", "settings", "cp-2", "--yes")).toBe(0);
  expect(stack.tainted()).toEqual(["test-dns-place", "test-rollout-cp-2", "test-rollout-secrets"]);
});

test("repair --rerun nodes checks the pod CIDRs, and writes the allowlist", async () => {
  const stack = fakeStack(readFixture("0.4", "stack").state, { facts: "apiserver 200 0.1\nend\n" });
  expect(await runCli("repair", "--rerun", "nodes", "--yes")).toBe(0);
  expect(stack.actions()).toContain("list");
  expect(stack.tainted()).toEqual(["test-admission-admit", "test-roster-settle"]);
});
