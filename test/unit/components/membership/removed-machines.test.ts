import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { allowlistLine } from "../../../../components/membership/node";
import { settle } from "../../../support/shell/membership";
import { runStep } from "../../../support/shell/run-step";
import { shell } from "../../../support/shell/shell";

const text = (lines: string[]) => lines.map((line) => `${line}\n`).join("");

/** Runs write-allowlist.sh for `nodes`. The existing ConfigMap lists `old`, and records `removed`. */
function write(nodes: string[], old: string[], removed: string[] = []) {
  const { status, stderr, read } = runStep("membership/write-allowlist.sh", {
    args: ["names"],
    input: { nodes: text(nodes) },
    files: { answer: `${text(old)}\n--\n\n==\n${text(removed)}` },
    programs: {
      kubectl: `case $* in
        *" get configmap "*) cat $there/answer ;;
        *" create configmap "*)
          for word; do case $word in --from-file=*) cp "\${word#*=}" $there/ ;; esac; done; echo "kind: ConfigMap" ;;
        *" apply "*) { echo ---; cat; } >>$there/applied ;;
        *" delete "*) echo "$*" >$there/deleted ;;
      esac`,
    },
  });
  expect(status, stderr).toBe(0);
  const objects = parseAllDocuments(read("applied")).map((document) => document.toJS());
  const policy = objects.find(({ kind }) => kind === "ValidatingAdmissionPolicy")?.spec.validations[0];
  return {
    removed: read("removed").split("\n").filter(Boolean),
    denied: JSON.parse(/ in (\[.*\])/.exec(policy?.expression)?.[1] ?? "[]"),
    reason: policy?.reason,
    former: read("former"),
    deleted: read("deleted"),
  };
}

const stays = "cp-1 10.0.0.11";

test("a removed machine cannot register, but its kubelet can restart while its Node is drained", () => {
  expect(write([stays], [stays, "w-1 10.0.0.21 fd00::21 DNS:w.example.com"], ["w-0 10.0.0.20"])).toEqual({
    removed: ["w-0 10.0.0.20", "w-1 10.0.0.21 fd00::21"],
    denied: ["w-0 10.0.0.20", "w-1 10.0.0.21", "w-1 fd00::21"],
    reason: "Forbidden",
    former: "w-1\n",
    deleted: "",
  });
});

test("a floating address does not make a successor count as the old machine", () => {
  const [before, after] = ["10.0.0.21", "10.0.0.22"].map((address) =>
    allowlistLine("w-1", [address], [], ["203.0.113.1"]).trim(),
  );
  expect(after).toContain("203.0.113.1");
  expect(write([stays, after], [stays, before]).denied).toEqual(["w-1 10.0.0.21"]);
});

test.each([
  ["name", "w-1 10.0.0.22"],
  ["address", "w-2 10.0.0.21"],
])("a replacement can use the %s of a removed machine", (_, replacement) => {
  expect(write([stays, replacement], [stays, "w-1 10.0.0.21"]).denied).toEqual(["w-1 10.0.0.21"]);
});

test("a node with a new SSH address is not removed", () => {
  expect(write(["cp-1 192.0.2.2 10.0.0.11"], ["cp-1 192.0.2.1 10.0.0.11"]).removed).toEqual([]);
});

test("a machine that is listed again can register", () => {
  expect(write([stays, "w-1 10.0.0.21"], [stays], ["w-1 10.0.0.21"])).toMatchObject({
    removed: [],
    deleted: expect.stringContaining("validatingadmissionpolicy"),
  });
});

test("only the latest 256 removals are recorded", () => {
  const earlier = Array.from({ length: 256 }, (_, i) => `old-${i} 10.0.1.${i}`);
  expect(write([stays], [stays, "w-1 10.0.0.21"], earlier).removed).toEqual([...earlier.slice(1), "w-1 10.0.0.21"]);
});

test("the policy can be rebuilt from the allowlist after a restore", () => {
  const { status, read } = shell("removed_reapply", {
    libraries: ["membership/removed-machines"],
    programs: {
      kubectl: `case $* in
        *" get configmap "*) printf '%s\\n' '${stays}' -- w-1 == 'w-1 10.0.0.21' ;;
        *" apply "*) cat >$there/applied ;;
      esac`,
    },
  });
  expect({ status, applied: read("applied") }).toEqual({
    status: 0,
    applied: expect.stringContaining("w-1 10.0.0.21"),
  });
});

test("a webhook that rejects roles does not block the update", () => {
  const { status, stdout } = runStep("membership/write-allowlist.sh", {
    args: ["cp-1"],
    input: { nodes: text([stays]) },
    programs: { kubectl: `[[ $* != *" apply "* || $(cat) != *RoleBinding* ]]` },
  });
  expect({ status, stdout }).toEqual({ status: 0, stdout: expect.stringMatching(/warning: .*Role/) });
});

test("reconcile.sh waits for a listed machine that is about to register", () => {
  const { stderr, applied } = settle({
    found: { "cp-1": {} },
    files: { "control-planes/cp-1.yaml": "name: cp-1\n" },
    kubectl: `case $words in
      "get nodes -o"*) [ -e $there/listed ] || { touch $there/listed; exit; } ;;
    esac`,
  });
  expect(applied, stderr).toContain("name: cp-1");
});
