import { readdirSync } from "node:fs";
import { beforeEach, expect, test, vi } from "vitest";
import { parse } from "yaml";
import * as prompt from "../../../../cli/lib/prompt";
import { awsDefaults } from "../../../../components/machines/aws/options";
import { runCli } from "../../../support/cli";
import { problems } from "../../../support/problems";
import { enterProject } from "../../../support/project-folder";
import { Sandbox } from "../../../support/shell/sandbox";

// e2e/aws-init.test.ts creates the project and its cluster.

let home: Sandbox;
let printed: () => string;

beforeEach(() => {
  home = new Sandbox({ pulumi: "" });
  home.write("project/package.json", "{}");
  printed = enterProject(home);
});

async function init(answer: string, region = "eu-central-1", ...flags: string[]) {
  vi.spyOn(prompt, "isTerminal").mockReturnValue(false);
  vi.spyOn(prompt, "askLine").mockResolvedValue(answer);
  expect(await runCli("init", "--aws", region, ...flags)).toBe(0);
  const { config } = parse(home.read("project/stacks/Pulumi.prod.yaml"));
  return {
    region: config["aws:region"],
    machines: config["kubeadm-ha:machines"],
    cluster: config["kubeadm-ha:cluster"],
  };
}

test("writes a valid stack whose API and bastion only the given addresses can reach", async () => {
  const { region, machines, cluster } = await init(" 203.0.113.0/24, 198.51.100.7 198.51.100.7/32");
  const cidrs = ["203.0.113.0/24", "198.51.100.7/32"];
  expect(region).toBe("eu-central-1");
  expect(machines).toMatchObject({
    networkLoadBalancer: { scheme: "internet-facing" },
    apiCidrs: cidrs,
    bastion: { allowedCidrs: cidrs },
  });
  expect(cluster).toMatchObject({
    networkPolicy: true,
    backup: {},
    install: { mode: "packages", containerd: "docker" },
  });
  expect(problems({ machines, cluster })).toEqual([]);
  expect(printed()).toMatch(/npm install @pulumi\/aws@7\n {2}pulumi up\n {2}kubeadm-ha kubeconfig\n$/);
});

test("the reservations are for the default instance types", async () => {
  expect(awsDefaults.instanceTypes).toMatchObject({ controlPlane: "m6i.large", worker: "m6i.large" });
  expect((await init("203.0.113.1")).cluster.kubelet.systemReserved).toEqual({ cpu: "70m", memory: "410Mi" });
});

test("skips a zone that the region lacks", async () => {
  const { zones } = (await init("203.0.113.1", "ca-central-1")).machines;
  expect(zones).toEqual(["ca-central-1a", "ca-central-1b", "ca-central-1d"]);
});

test("warns if the user opens the API to the whole internet", async () => {
  expect((await init("0.0.0.0/0")).machines.apiCidrs).toEqual(["0.0.0.0/0"]);
  expect(printed()).toContain("warning: 0.0.0.0/0 opens the API");
});

test.each([
  ["", [], "no address was given"],
  ["yes", [], '"yes" is neither'],
  ["203.0.113.7/24", [], "without host bits"],
  ["2001:db8::1", [], "IPv4"],
  ["192.168.1.5", [], "is a private address"],
  ["203.0.113.1", ["eu-central-1a"], "is not an AWS region"],
  ["203.0.113.1", ["us-west-1"], "two zones"],
  ["203.0.113.1", ["us-gov-west-1"], "unsupported AWS partition"],
  ["203.0.113.1", ["eu-west-1", "--ssh=a,b,c"], "--ssh cannot be combined with --aws"],
  ["203.0.113.1", ["eu-west-1", "--backup=a"], "--backup cannot be combined with --aws"],
  ["203.0.113.1", ["eu-west-1", "--kubernetes-version=1.37"], "did you mean 1.37.3?"],
])("refuses the answer %j with the arguments %j, and writes nothing", async (answer, args, message) => {
  await expect(init(answer, ...args)).rejects.toThrow(message);
  expect(readdirSync(".")).toEqual(["Pulumi.yaml", "node_modules", "package.json"]);
});
