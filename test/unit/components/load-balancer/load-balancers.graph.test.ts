import { local } from "@pulumi/command";
import { beforeAll, expect, test } from "vitest";
import { LoadBalancers, type LoadBalancersArgs } from "../../../../components";
import { newAuthority } from "../../../support/authority";
import { hostKey, sshKey } from "../../../support/fixtures";
import { type Registration, recordProgram, resolved } from "../../../support/pulumi/graph";

const ssh = { privateKey: sshKey, hostKey };
const lb = (host: number) => ({ name: `lb-${host}`, address: `10.0.0.${host}`, ssh });
const others = [11, 12, 13].map((host) => ({ name: `master-${host}`, address: `10.0.0.${host}` }));

let ca: string;
beforeAll(async () => {
  ca = (await newAuthority()).certificate;
});

/** Returns the resources and the endpoint of a LoadBalancers component with these arguments. */
async function create(args: Partial<LoadBalancersArgs>) {
  let endpoint: unknown;
  const graph = await recordProgram(
    async () => {
      const all = { machines: [lb(8)], controlPlanes: others, caCertificate: ca, ...args };
      endpoint = (await resolved(new LoadBalancers("api", all).endpoint)).value;
    },
    { config: {}, preview: true },
  );
  return { graph, endpoint };
}
const named = (graph: Registration[], name: string) =>
  graph.filter((r) => r.name === name && r.type === "command:remote:Command")[0];

test("a single load balancer needs only the names and addresses of the control-plane nodes", async () => {
  const { graph, endpoint } = await create({});
  expect(graph.map((r) => `${r.parent} > ${r.type} ${r.name}`)).toEqual([
    " > kubeadm-ha:index:LoadBalancers api",
    "api > kubeadm-ha:index:StateRecord api-balancers-record",
    "api > kubeadm-ha:index:LoadBalancer api-lb-8",
    "api > command:local:Command api-balancers-settings",
    "api-lb-8 > command:remote:Command api-lb-8-configure",
    "api-lb-8 > command:local:Command api-lb-8-leave",
  ]);
  expect(endpoint).toBe("10.0.0.8:6443");
  const { inputs, clear } = named(graph, "api-lb-8-configure");
  expect(inputs.create).toMatch(/ -- haproxy master-11,master-12,master-13 # /);
  expect(clear.stdin).toContain("  server master-12 10.0.0.12:6443\n");
  expect(clear.stdin).toContain(ca);
});

test("two load balancers use their virtual IP as the endpoint", async () => {
  const { graph, endpoint } = await create({ machines: [lb(8), lb(9)], virtualAddress: "10.0.0.10", kind: "nginx" });
  expect(endpoint).toBe("10.0.0.10:6443");
  expect(graph.filter((r) => r.parent === "api").map((r) => `${r.type} ${r.name}`)).toEqual([
    "kubeadm-ha:index:StateRecord api-balancers-record",
    "command:local:Command api-balancers-settings",
    "kubeadm-ha:index:VirtualAddress api-virtual-address",
    "kubeadm-ha:index:LoadBalancer api-lb-8",
    "kubeadm-ha:index:LoadBalancer api-lb-9",
  ]);
  expect(named(graph, "api-lb-9-configure").clear.stdin).toContain("unicast_src_ip 10.0.0.9\n");
});

test("a resource that depends on the component also depends on its removal, which is registered later", async () => {
  const program = () => {
    const args = { machines: [lb(8)], controlPlanes: [{ name: "cp-1", address: "10.0.0.1" }], caCertificate: ca };
    new local.Command("client", {}, { dependsOn: new LoadBalancers("api", args) });
  };
  const graph = await recordProgram(program, { config: {} });
  expect(graph.find(({ name }) => name === "client")?.dependencies).toContain("api-lb-8-leave");
});

test("uses the private address of a control-plane node as the backend address", async () => {
  const { graph } = await create({
    controlPlanes: [{ name: "cp-1", address: "192.0.2.1", privateAddress: "10.0.0.1" }],
  });
  expect(named(graph, "api-lb-8-configure").clear.stdin).toContain("  server cp-1 10.0.0.1:6443\n");
});

test("reports all invalid arguments at once, with the component's own argument paths", () => {
  const errorLines = (args: Partial<LoadBalancersArgs>) => {
    try {
      new LoadBalancers("api", { machines: [lb(8)], controlPlanes: others, caCertificate: ca, ...args });
      return [];
    } catch (error) {
      return (error as Error).message.split("\n").map((line) => line.trim());
    }
  };
  const matching = (...patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));
  expect(
    errorLines({
      machines: [lb(11), lb(12)],
      controlPlanes: [...others, { name: "Master", address: "10.0.0.300" }],
      caCertificate: "/etc/kubernetes/pki/ca.crt",
      virtualRouterId: 300,
      kind: "envoy" as "nginx",
      proxy: { http: "proxy:3128" },
    }),
  ).toEqual(
    matching(
      /^LoadBalancers "api" has 10 problems/,
      /^caCertificate: "\/etc\/kubernetes\/pki\/ca\.crt" .*file path.*BEGIN CERTIFICATE/,
      /^controlPlanes\[0\]\.address: .*"10\.0\.0\.11" .*already used by machines\[0\]/,
      /^controlPlanes\[1\]\.address: .*"10\.0\.0\.12" .*already used by machines\[1\]/,
      /^controlPlanes\[3\]\.address: "10\.0\.0\.300" .*IP address .*DNS name/,
      /^controlPlanes\[3\]\.name: "Master" .*not a valid .*name.*lowercase/,
      /^kind: "envoy" .*haproxy, nginx/,
      /^proxy\.http: "proxy:3128" .*not an HTTP/,
      /^virtualAddress: missing.* 2 load balancers/,
      /^virtualRouterId: 300 .*1 to 255/,
      /^virtualRouterId: requires virtualAddress/,
    ),
  );
  expect(errorLines({ machines: [lb(7), lb(8), lb(9)], controlPlanes: [] })).toEqual(
    matching(/ has 2 problems/, /^controlPlanes: 0 .*at least 1/, /^machines: 3 .*1, or 2 with virtualAddress/),
  );
  expect(errorLines({ virtualAddress: "10.0.0.13" })).toEqual(
    matching(/ has 1 problem/, /^virtualAddress: "10\.0\.0\.13" .*already .*controlPlanes\[2\]/),
  );
});
