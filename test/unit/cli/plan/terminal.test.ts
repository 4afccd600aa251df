import { expect, onTestFinished, test, vi } from "vitest";
import { buildPage } from "../../../../cli/plan/page";
import { table } from "../../../../cli/plan/render";
import { runCli } from "../../../support/cli";
import { digestOf } from "../../../support/pulumi/previews";
import { recordCreation } from "../../../support/pulumi/urns";
import { Sandbox } from "../../../support/shell/sandbox";

const etcd = { voters: [5, 4, 3], quorum: [3, 3, 2], mayFail: [2, 1, 1] };
const files = [
  "kubeadm.yaml",
  "security/authentication-e28e19169c09.yaml",
  "security/authentication-e97aaf395c9b.yaml",
];

function render(width: number, machines = ["cp-1", "cp-2", "cp-3"]): string {
  const events = [
    { action: "rollout", machines, files, etcd: { voters: [5], quorum: [3], mayFail: [2, 1, 2] } },
    { action: "leave", machines: ["cp-4", "cp-5"], files: [], etcd },
  ];
  const api = { state: "stays", clients: ["An API server finishes its current requests before it stops. ".repeat(2)] };
  const lost = machines.map((name) => ({ what: "the machine", name }));
  const cluster = { name: "prod", kind: "KubeadmCluster", lost, refused: [], drained: [], unknown: [], api, events };
  const clusters = [{ ...cluster, configured: ["security.oidc.issuerUrl", "security.oidc.clientId"] }];
  return table(buildPage({ clusters, others: {}, leftOut: 0, failed: false, ordered: true }), width);
}

const longestLine = (text: string) => Math.max(...text.split("\n").map(({ length }) => length));

test.each([80, 120])("the plan at %i columns", (width) => expect(render(width)).toMatchSnapshot());

test.each([60, 80, 120])("long names fit into %i columns, and no character is lost", (width) => {
  const machines = Array.from({ length: 7 }, (_, i) => `${"long-".repeat(12)}${i}`);
  const characters = (text: string) => [...text.replace(/[\s!]/g, "")].sort().join("");
  expect(longestLine(render(width, machines))).toBeLessThanOrEqual(width);
  expect(characters(render(width, machines))).toBe(characters(render(Number.POSITIVE_INFINITY, machines)));
});

test("a file with a hash in its name is listed once, without the hash", () => {
  expect(render(Number.POSITIVE_INFINITY)).toContain("Changed files: kubeadm.yaml, security/authentication.yaml  cp-1");
});

test("the command uses the width of its terminal", async () => {
  const sandbox = new Sandbox({});
  sandbox.write("preview.json", digestOf(await recordCreation("Pulumi.lab.yaml")));
  const { columns } = process.stdout;
  process.stdout.columns = 80;
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => {
    process.stdout.columns = columns;
    write.mockRestore();
  });
  await runCli("plan", "--output=table", `${sandbox.there}/preview.json`);
  expect(longestLine(`${write.mock.calls[0][0]}`)).toBeLessThanOrEqual(80);
});
