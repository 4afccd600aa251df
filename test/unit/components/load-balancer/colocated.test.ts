import { describe, expect, test } from "vitest";
import { checkColocation } from "../../../../components/membership/change-guards";
import { labConfig, labFacts } from "../../../support/fixtures";
import { configOf } from "../../../support/model";
import { only, problems } from "../../../support/problems";
import { recordGraph } from "../../../support/pulumi/graph";
import { shell } from "../../../support/shell/shell";

const loadBalancer = { virtualAddress: "10.89.40.10" };
const config = (cluster = {}, length = 3) => ({
  machines: {
    ...labConfig.machines,
    loadBalancers: [],
    controlPlanes: Array.from({ length }, (_, i) => ({ name: `cp-${i + 1}`, address: `10.89.40.${11 + i}` })),
  },
  cluster: { ...labConfig.cluster, loadBalancer, ...cluster },
});

test.each([3, 5, 7])("each of %i nodes has all other nodes as peers, and shares port 6443", async (count) => {
  labFacts();
  const { machines, cluster } = config({}, count);
  const graph = await recordGraph({ config: { machines, cluster }, stack: "lab" });
  const input = (name: string) => `${graph.find((each) => each.name === `lab-${name}`)?.clear.stdin}`;
  for (const { name } of machines.controlPlanes) {
    const peers = machines.controlPlanes.filter((each) => each.name !== name).map(({ address }) => `    ${address}\n`);
    expect(input(`${name}-configure`)).toContain(`unicast_peer {\n${peers.join("")}  }`);
    expect(input(`${name}-configure`)).toContain("bind 10.89.40.10:6443\n");
    expect(input(`${name}-join`)).toContain("name: permit-port-sharing");
  }
});

describe("validation", () => {
  test.each([
    [{ loadBalancer: { ...loadBalancer, kind: "nginx" } }, /^cluster.loadBalancer.kind: "nginx" .*use haproxy/],
    [
      { apiServer: { extraArgs: { "permit-port-sharing": "false" } } },
      /^cluster.apiServer.extraArgs.permit-port-sharing: "false"/,
    ],
    [{ loadBalancer: { virtualAddress: "10.89.40.12" } }, /already the address of machines.controlPlanes\[1\]/],
  ])("refuses %j", (cluster, message) => expect(only(config(cluster))).toMatch(message));

  test("refuses a virtual IP in a different IP family than the nodes", () => {
    expect(problems(config({ loadBalancer: { virtualAddress: "fd00::10" } })).join()).toContain("same IP family");
  });

  test("refuses a virtual IP on AWS, and names the alternative", () => {
    const { machines, cluster } = configOf("aws.example", "10.89.40");
    const raw = { machines: { ...machines, networkLoadBalancer: undefined }, cluster: { ...cluster, loadBalancer } };
    expect(problems(raw).join("\n")).toMatch(/cluster.loadBalancer.virtualAddress: .*VPC.*networkLoadBalancer/);
  });

  test("refuses to move the load balancers of an existing cluster onto its nodes", () => {
    expect(checkColocation(false, true, "loadBalancers").problems).toMatchObject([{ path: "loadBalancers" }]);
  });
});

test.each([
  ["haproxy", 0],
  ["kube-apiserver", 1],
])("the API server counts as stopped only if it does not listen itself: %s", (holder, status) => {
  const ss = `echo 'LISTEN 0 128 *:6443 *:* users:(("${holder}",pid=9,fd=7))'`;
  expect(shell("pods_ended kube-apiserver", { libraries: ["shell/kube/pods"], programs: { ss } }).status).toBe(status);
});

describe("the firewall check for VRRP", () => {
  const check = (programs: Record<string, string>) =>
    shell('firewall_require_vrrp "10.0.0.2 10.0.0.3" 10.244.0.0/16', {
      libraries: ["shell/host/firewall"],
      programs: { "firewall-cmd": "exit 1", ufw: "", ip6tables: "", ip: "", ...programs },
    }).stderr;
  const ufw = (rule: string) =>
    check({ ufw: "echo 'Status: active'", iptables: `echo -P INPUT DROP; echo ${rule} -j ACCEPT` });
  const firewalld = (protocols: string) =>
    check({
      "firewall-cmd": `case "$*" in *--list-all) echo "  protocols: ${protocols}" ;; --get-zone-of*) echo public ;; esac`,
    });

  test("prints the commands that allow VRRP", () => {
    expect(ufw("-A ufw-user-input -p tcp --dport 6443")).toContain(
      "ufw allow from 10.0.0.2\n    ufw allow from 10.0.0.3",
    );
    expect(firewalld("")).toContain("--zone=public --add-protocol=vrrp");
  });

  test("accepts a rule for the protocol or for a peer", () => {
    expect(ufw("-A ufw-before-input -p vrrp") + ufw("-A ufw-user-input -s 10.0.0.2/32") + firewalld("vrrp")).toBe("");
  });
});
