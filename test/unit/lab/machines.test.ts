import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { renderStep } from "../../../components/remote/render";
import { shellSources } from "../../../components/remote/sources";
import { labConfig } from "../../support/fixtures";
import { LabHome } from "../../support/lab-home";
import { problems } from "../../support/problems";

let home: LabHome;

beforeEach(() => {
  home = new LabHome();
});

const script = "lab/machines/container.sh";
const sources = shellSources(script);

/** Runs container.sh against a fake container engine, as its Command resource would. `deadline` is in seconds. */
function machinesWithin(deadline: number, engine: string, [verb, action, ...words]: string[]) {
  const { status, stderr } = spawnSync("bash", ["-s", "--", verb, action, engine, "x", ...words], {
    input: renderStep({ script, sources, input: {}, deadline }),
    encoding: "utf8",
    timeout: 20_000,
    env: { ...process.env, PATH: `${join(home.path, "bin")}:${process.env.PATH}`, PULUMI_BACKEND_URL: "file:///state" },
  });
  return { status, stderr };
}

const machines = (engine: string, ...args: string[]) => machinesWithin(15, engine, args);

test.each(["podman", "docker"])("%s: rejects an existing network with a different subnet", (engine) => {
  const subnets = engine === "podman" ? ".Subnets" : ".IPAM.Config";
  home.program(
    engine,
    `case "$*" in
       *owner*) echo x@file:///state ;;
       *"range ${subnets}"*) echo '10.89.40.0/24 ' ;;
       "network inspect x") ;;
       *) echo "unexpected call: $*" >&2; exit 1 ;;
     esac`,
  );
  expect(machines(engine, "network", "up", "10.89.40.0/24")).toEqual({ status: 0, stderr: "" });
  const { status, stderr } = machines(engine, "network", "up", "10.89.41.0/24");
  expect(status).toBe(1);
  expect(stderr.trimEnd().split("\n")).toEqual([
    expect.stringMatching(/^error: network x .* 10\.89\.40\.0\/24$/),
    "  expected: 10.89.41.0/24",
    expect.stringContaining("make down STACK=x"),
  ]);
});

test.each([
  ["podman", "fd00:10:89:40::/64", "--subnet fd00:10:89:40::/64"],
  ["podman", "10.89.40.0/24,fd00:10:89:40::/64", "--subnet 10.89.40.0/24 --subnet fd00:10:89:40::/64"],
  ["docker", "10.89.40.0/24", "--subnet 10.89.40.0/24"],
  ["docker", "fd00:10:89:40::/64", "--subnet fd00:10:89:40::/64 --ipv6 --ipv4=false"],
  ["docker", "10.89.40.0/24,fd00:10:89:40::/64", "--subnet 10.89.40.0/24 --subnet fd00:10:89:40::/64 --ipv6"],
])("%s: creates a network with the subnet %s", (engine, subnet, flags) => {
  home.program(
    engine,
    `case "$*" in *inspect*) exit 1 ;; *"--label kubeadm-ha.owner=x@file:///state ${flags} x") ;; *) exit 2 ;; esac`,
  );
  expect(machines(engine, "network", "up", subnet)).toEqual({ status: 0, stderr: "" });
});

test.each([
  ["network", "up", "10.89.40.0/24"],
  ["machine", "down", "cp-1", "10.89.40.11", "image", "/bundle"],
])("fails at the deadline and names the command if the container engine hangs: %s %s", (...args) => {
  home.program("podman", "exec sleep 60");
  const { status, stderr } = machinesWithin(1, "podman", args);
  expect(status).toBe(1);
  expect(stderr).toMatch(/^error: 'podman (network|container) inspect' .*deadline of [01] s$/m);
  expect(stderr).toMatch(/to do: .*'podman info'/);
});

test('rejects the machine name "network", because the container network has that resource name', () => {
  const [balancer] = labConfig.machines.loadBalancers;
  const machines = { ...labConfig.machines, loadBalancers: [{ ...balancer, name: "network" }] };
  expect(problems({ ...labConfig, machines }).slice(1)).toEqual([
    expect.stringContaining('machines.loadBalancers[0].name: "network" is reserved'),
  ]);
});
