import { describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { runStep } from "../../../support/shell/run-step";

const addresses = { "cp-1": "10.244.0.2", "cp-2": "10.244.1.2", "w-1": "10.244.2.2" };
const ready = "cp-1 True\ncp-2 True\nw-1 True\nstranger True\n";
const running = Object.entries(addresses)
  .map(([node, address]) => `${node} Running - ${address}\n`)
  .join("");

/** A fake kubectl for a three-node cluster. It first sources the file `faults`, which can intercept a call. */
const kubectl = `echo "$*" >>$there/calls
. $there/faults
case "$*" in
  *"get nodes -o go-template"*) cat $there/nodes ;;
  *"get pods --selector"*) cat $there/probes ;;
  *"get daemonset/"*) echo 'uid|RollingUpdate|1|1|3|3|3' ;;
  *"get daemonset flannel"*) echo -n flannel:running ;;
  *" apply "*clusterIP*) cat >/dev/null; echo -n 10.96.7.7 ;;
  *" nc 10.96.7.7 "*) echo cp-2; echo exit 0 ;;
  *" apply "*) cat >>$there/applied ;;
  *" nc "*" 8082") echo exit 1 ;;
  *"get service kube-dns"*) echo -n 10.96.0.10 ;;
  *"get service kubernetes"*) echo -n 10.96.0.1 ;;
  *"k8s-app=kube-dns"*) echo -n cp-1 cp-2 ;;
  *" exec "*" nc "*) awk -v address="\${@: -2:1}" '$4 == address { print $1 }' $there/probes; echo exit 0 ;;
  *" exec "*" nslookup kubernetes.default.svc.corp.test. "*)
    printf 'Address: 10.96.0.10:53\\nAddress: 10.96.0.1\\nexit 0\\n' ;;
esac`;

/** Opens no connection from the host. Faults can read the time limit from $LIMIT. */
const timeout = '[[ $* == */dev/tcp/* ]] || LIMIT=$1 exec /usr/bin/timeout "$@"; . $there/faults';

function verify({
  cni = "flannel",
  nodes = ready,
  probes = running,
  faults = "",
  names = Object.keys(addresses),
  podCidr = "10.244.0.0/16",
  image = "busybox",
  local = [] as string[],
}) {
  const { status, stdout, stderr, read } = runStep("network/verify.sh", {
    args: cni.split(" "),
    input: { nodes: names.join("\n"), "pod-cidr": `${podCidr}\n`, "dns-domain": "corp.test", image },
    files: { nodes, probes, faults },
    programs: { kubectl, timeout, ctr: `printf '%s\\n' ${local.join(" ")}` },
    deadline: 1800,
    // The fake `sleep` returns immediately and advances bash's clock by 40 s.
    prelude: "sleep() { SECONDS=$((SECONDS + 40)); }",
  });
  const calls = read("calls").trim().split("\n");
  return { status, reports: stdout.replaceAll(/^\[\S+\] /gm, ""), stderr, calls, applied: read("applied") };
}

/** Returns shell code that makes the fake kubectl run `answer` if its arguments match the shell pattern. */
const when = (pattern: string, answer: string) => `case "$*" in ${pattern}) ${answer}; exit ;; esac`;

test("each node's pod connects to the next node's pod and queries DNS, with the image that flannel runs", () => {
  const { status, reports, calls, applied } = verify({});
  expect(status).toBe(0);
  expect(reports).toMatch(/^pod traffic .*DNS work on 3 nodes\n$/);
  const connections = calls.flatMap(
    (call) => /exec network-check-(\S+) .* nc (\S+) 8081/.exec(call)?.slice(1).join(" ") ?? [],
  );
  expect(connections.sort()).toEqual(["cp-1 10.244.1.2", "cp-2 10.244.2.2", "w-1 10.244.0.2"]);
  const viaService = calls.flatMap((call) => /check-(\S+) .* 10.96.7.7 (\d)/.exec(call)?.slice(1).join(" ") ?? []);
  expect(viaService.sort()).toEqual(["cp-1 2", "cp-2 1", "w-1 2"]);
  expect(applied.match(/side-\d/g)).toEqual(["side-1", "side-2", "side-1"]);
  expect(calls.filter((call) => call.includes("nslookup"))).toHaveLength(3);
  expect(applied.match(/image: .*/g)).toEqual(Array(3).fill("image: flannel:running"));
  expect(calls.at(-1)).toContain("delete pods");
});

test.each([
  ["a.test/flannel:v0.29.0", ["a.test/flannel:v0.9.1", "a.test/flannel:v0.28.11"], "a.test/flannel:v0.28.11"],
  ["a.test/flannel:v0.29.0", ["a.test/flannel:v0.29.0", "a.test/flannel:v0.30.0"], "a.test/flannel:v0.29.0"],
  ["a.test/flannel:v0.29.0", [], "a.test/flannel:v0.29.0"],
  ["a.test/busybox:v2.0", ["a.test/busybox:v1.0"], "a.test/busybox:v2.0"],
])("with a CNI add-on, the image %s and the local images %j give test pods with %s", (image, local, expected) => {
  expect(verify({ cni: "addon", image, local }).applied.match(/image: .*/g)).toEqual(
    Array(3).fill(`image: ${expected}`),
  );
});

describe("a failure names the nodes and the likely cause, and removes the pods", () => {
  test.each([
    ["a low MTU", when('*" nc 10.244.2.2 8081"', "echo exit 143"), /on cp-2 .* on w-1, but no full-size/, /flannelMtu/],
    [
      "a Service that does not work",
      when("*-w-1*10.96.7.7*", "echo exit 143"),
      /w-1 .* Service/,
      /kube-proxy.*offload/,
    ],
    ["dropped traffic", when('*" nc 10.244.2.2 "*', "echo exit 143"), /on cp-2 .* on w-1/, /8472 between cp-2 and w-1/],
    [
      "rejected traffic",
      when('*" nc 10.244.2.2 "*', "echo exit 1"),
      /on cp-2 .* on w-1/,
      /host firewall on cp-2 or w-1/,
    ],
    [
      "no DNS answer",
      when("*-w-1*nslookup*", "echo Address: 10.96.0.10:53; echo exit 1"),
      /w-1 .* DNS .* cp-1 cp-2/,
      /kube-proxy on w-1/,
    ],
    [
      "an unreachable kubelet",
      when('*"exec network-check-w-1"*', "echo error dialing backend"),
      /w-1: error dialing/,
      /10250/,
    ],
    [
      "a node that does not respond",
      when('*"exec network-check-w-1"*', "exit 124"),
      /w-1: no response within 60 s/,
      /10250.*overloaded/,
    ],
    [
      "a node that stops responding before the test with small packets",
      `${when("*-w-1*8081", "echo exit 143")}; ${when("*-w-1*8080", "exit 124")}`,
      /w-1: no response within 60 s/,
      /10250.*overloaded/,
    ],
  ])("%s", (_, faults, found, cause) => {
    const { status, stderr, calls } = verify({ faults });
    expect(status).toBe(1);
    expect(/^error: .*/m.exec(stderr)?.[0]).toMatch(found);
    expect(/to do: .*/.exec(stderr)?.[0]).toMatch(cause);
    expect(calls.at(-1)).toContain("delete pods");
  });

  test("a pod that does not start", () => {
    const probes = running.replace(/w-1 .*/, "w-1 Pending -");
    const { status, stderr } = verify({ probes, faults: when('*"get events"*', "echo no subnet.env") });
    expect(status).toBe(1);
    expect(stderr).toContain("does not start on w-1: no subnet.env");
  });
});

test("retries a failed connection, because a route can appear late", () => {
  const faults = `[ -e $there/once ] || ${when('*" nc 10.244.2.2 "*', "touch $there/once; echo exit 143")}`;
  expect(verify({ faults }).status).toBe(0);
});

test("waits for a busy node that takes 50 s to run a command", () => {
  const { status, stderr } = verify({ faults: '[[ $* != *"exec network-check-w-1"* ]] || ((LIMIT > 50)) || exit 124' });
  expect(status, stderr).toBe(0);
});

describe("with many nodes that do not respond", () => {
  const names = Array.from({ length: 30 }, (_, i) => `w-${i}`).concat("cp-2");
  const nodes = names.map((name) => `${name} True\n`).join("");
  const probes = names.map((name, i) => `${name} Running - 10.244.${i}.2\n`).join("");
  const tried = (calls) => new Set(calls.flatMap((call) => /exec (\S+) .* 8081/.exec(call)?.[1] ?? [])).size;

  test("fails without waiting for each of them", () => {
    const { status, stderr, calls } = verify({ names, nodes, probes, faults: when('*" exec "*', "exit 124") });
    expect([status, stderr]).toEqual([1, expect.stringContaining("no response within 60 s")]);
    expect(tried(calls)).toBeLessThanOrEqual(16);
  });

  test("checks all of them once they respond", () => {
    const faults = `(($(grep -c 'get pods --selector' $there/calls) > 1)) || ${when('*" exec "*', "exit 124")}`;
    const { status, stderr, calls } = verify({ names, nodes, probes, faults });
    expect(status, stderr).toBe(0);
    expect(tried(calls)).toBe(31);
  });
});

describe("succeeds with a warning", () => {
  const uninitialized = ready.replaceAll("True", "True uninitialized");
  test.each([
    [
      "for a node that is not Ready",
      { nodes: ready.replace("w-1 True", "w-1 Unknown") },
      /not verified .*: w-1\n.* on 2 nodes/,
    ],
    ["for a full node", { probes: running.replace(/w-1 .*/, "w-1 Failed -") }, /not verified .*: w-1\n/],
    ["for an image without the tools", { probes: "cp-1 Failed 127\n" }, /not verified.* no nc/],
    [
      "if a policy rejects the pods",
      { faults: when('*" apply "*', "cat >/dev/null; echo denied the request >&2; false") },
      /not verified.*denied the request/,
    ],
    ["if only the host cannot reach the Service", { faults: when("*/dev/tcp/*", "exit 124") }, /itself.*offload/],
    [
      "if a quota rejects the Service",
      { faults: when("*apply*clusterIP*", "echo quota >&2; false") },
      /Services.*quota/,
    ],
    ["without cluster DNS", { faults: when('*"service kube-dns"*', "true") }, /no Service kube-dns/],
    [
      "without a CNI",
      { cni: "none", nodes: ready.replaceAll("True", "False") },
      /needs a pod network.*: cp-1 cp-2 w-1\n/,
    ],
    [
      "without a cloud controller",
      { nodes: uninitialized, faults: when("*nslookup*", "echo exit 1") },
      /needs a cloud controller manager.*: cp-1 cp-2 w-1\n/,
    ],
  ])("%s", (_, cluster, warning) => {
    const { status, reports, stderr } = verify(cluster);
    expect(status, stderr).toBe(0);
    expect(reports).toMatch(/^warning: /m);
    expect(reports).toMatch(warning);
  });
});

test("a cluster with the user's own working CNI gets no warning and no pods", () => {
  const { status, reports, applied } = verify({ cni: "none" });
  expect({ status, applied }).toEqual({ status: 0, applied: "" });
  expect(reports).not.toContain("warning");
});

test.each(["*dryRun*", '*" apply "*'])("a webhook that is down causes only a warning (%s)", (call) => {
  const { status, reports } = verify({
    faults: when(call, "echo noise; echo 'failed calling webhook policy' >&2; false"),
  });
  expect([status, reports]).toEqual([0, expect.stringMatching(/^warning: .*not verified.*webhook policy\n$/)]);
});

test("a pod with one address fails the check of a dual-stack cluster", () => {
  const podCidr = "10.244.0.0/16,fd00:10:244::/56";
  const probes = running.replaceAll(/^cp-(\d).*/gm, "$& fd00:10:244:$1::2");
  const { status, stderr } = verify({ podCidr, probes });
  expect(status).toBe(1);
  expect(stderr).toMatch(/w-1 has only the address 10.244.2.2\n.*fd00:10:244::\/56/);
});

describe("with NetworkPolicy", () => {
  const enforcing = "flannel kube-router";
  const accepts = when('*" nc 10.244.2.2 8082"', "echo w-1; echo exit 0");
  const noDns = when("*nslookup*", "echo exit 1");
  const hasPolicy = when('*"get networkpolicies"*', "echo -n theirs");

  test("policies allow the test pods before they start, in their namespace", () => {
    const objects = parseAllDocuments(verify({ cni: "addon" }).applied).map((each) => each.toJS());
    const { namespace, labels: matchLabels } = objects[2].metadata;
    const podSelector = { matchLabels };
    const ports = [{ port: 8080 }, { port: 8081 }];
    expect(objects.slice(0, 2)).toMatchObject([
      { metadata: { namespace }, spec: { podSelector, policyTypes: ["Ingress"], ingress: [{ ports }] } },
      { metadata: { namespace }, spec: { podSelector, policyTypes: ["Egress"], egress: [{}] } },
    ]);
  });

  test("every node must deny a connection", () => {
    const { status, reports, calls } = verify({ cni: enforcing });
    expect([status, reports]).toEqual([0, expect.stringContaining("NetworkPolicy is enforced")]);
    expect(calls.flatMap((call) => /nc (\S+) 8082/.exec(call)?.[1] ?? []).sort()).toEqual(Object.values(addresses));
  });

  test("a node that accepts the connection fails the check", () => {
    const { status, stderr } = verify({ cni: enforcing, faults: accepts });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: a pod on w-1 accepted .*\n.*\n.*kube-router on w-1/);
  });

  test.each([
    [
      "allow the denied connection",
      enforcing,
      accepts,
      /^warning: .*NetworkPolicy was not verified.* theirs\n.*DNS work/,
    ],
    ["deny DNS", "addon", noDns, /^warning: cluster DNS was not verified.* theirs\npod traffic works/],
  ])("a policy of the user that may %s causes only a warning", (_, cni, fault, warning) => {
    const { status, reports, stderr } = verify({ cni, faults: `${fault}; ${hasPolicy}` });
    expect(status, stderr).toBe(0);
    expect(reports).toMatch(warning);
    expect(reports).not.toContain("is enforced");
  });

  test.each(["flannel", enforcing])("with %s, the user's policies do not excuse a DNS failure", (cni) => {
    expect(verify({ cni, faults: `${noDns}; ${hasPolicy}` }).status).toBe(1);
  });
});
