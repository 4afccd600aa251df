import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { root } from "../support/place";
import { output, run } from "../support/process";

// Runs Kubernetes' own network tests on a cluster that enforces NetworkPolicy. docs/reference/testing.md has the counts.

const lab = new Lab("upstream-network", "lab-three");
const scratch = mkdtempSync(join(tmpdir(), "upstream-network-"));
const hour = 3_600;
let tests: string;

/** Keeps the machines and their pods from connecting to anything outside of the cluster, including a DNS server. */
const isolate = (gateway: string) => `table inet isolated {
  chain outside { ct state established accept; ip daddr ${gateway} reject
    ip daddr { ${gateway}/24, 10.96.0.0/12, 10.244.0.0/16 } accept; reject; }
  chain output { type filter hook output priority 0; oifname eth0 jump outside; }
  chain forward { type filter hook forward priority 0; oifname eth0 jump outside; }
}\n`;

beforeAll(
  async () => {
    tests = (await output([join(root, "lab/network-tests/setup")], { deadline: hour })).trim();
    await lab.begin();
    await lab.up();
    for (const node of lab.controlPlanes) {
      await lab.on(node, "nft -f -", { input: isolate(lab.gateway) });
      // Pods inherit the node's search domain, for which CoreDNS would now wait in vain.
      await lab.on(node, 'kept=$(grep -v ^search /etc/resolv.conf); echo "$kept" >/etc/resolv.conf');
      await lab.engine("cp", join(tests, "images.tar"), `${lab.container(node)}:/var/tmp/images.tar`);
      await lab.on(node, "ctr -n k8s.io images import --local /var/tmp/images.tar", { deadline: 120 });
    }
  },
  1.5 * hour * 1000,
);
afterAll(() => lab.end().finally(() => rmSync(scratch, { recursive: true })));

/** Runs the tests that match `focus`, and returns the names of those that passed and the errors of the others. */
async function runUpstream(focus: string, processes: number) {
  const report = join(scratch, "report.json");
  const kubectl = join(lab.facts.bundle.path, "bin/kubectl");
  // The lab's machines share the host's kernel, which may have no SCTP.
  const ginkgo = [`--procs=${processes}`, `--focus=${focus}`, "--skip=SCTP", "--no-color", "--timeout=80m"];
  const cluster = [`--kubeconfig=${lab.kubeconfig}`, `--kubectl-path=${kubectl}`, "--provider=skeleton"];
  const files = [`--output-dir=${scratch}`, "--json-report=report.json", join(tests, "e2e.test")];
  const ended = await run([join(tests, "ginkgo"), ...ginkgo, ...files, "--", ...cluster], { deadline: 1.5 * hour });
  const [{ SpecReports: specs }] = JSON.parse(readFileSync(report, "utf8"));
  const name = (spec) => [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText || spec.LeafNodeType].join(" ");
  const passed = specs.filter((spec) => spec.State === "passed" && spec.LeafNodeType === "It").map(name);
  const failed = specs
    .filter((spec) => !["passed", "skipped", "pending"].includes(spec.State))
    .map((spec) => `${name(spec)}: ${spec.Failure.Message}`);
  console.log(`${focus}: ${passed.length} passed, ${failed.length} failed`);
  if (failed.length > 0) console.error(ended.output);
  return { passed, failed };
}

test("the sig-network conformance tests pass", { timeout: 1.6 * hour * 1000 }, async () => {
  const { passed, failed } = await runUpstream(String.raw`\[sig-network\].*\[Conformance\]`, 3);
  expect(failed).toEqual([]);
  expect(passed.length).toBeGreaterThan(40);
});

test("the Netpol tests pass, except those for SCTP", { timeout: 1.6 * hour * 1000 }, async () => {
  const { passed, failed } = await runUpstream("Netpol", 2);
  expect(failed).toEqual([]);
  expect(passed.length).toBeGreaterThan(40);
});
