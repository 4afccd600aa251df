import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { quote } from "../../../components/util/shell-words";
import { LabHome } from "../../support/lab-home";
import { root } from "../../support/place";

const current = { engine: "podman", triggers: ["machine:new"], bundles: "/user's cache/bundle" };
let home: LabHome;

beforeEach(() => {
  home = new LabHome();
});

/** Sets up the stack `x` with one machine that was created with these inputs. */
function createLab(inputs: Partial<typeof current>): void {
  const { engine, triggers, bundles } = { ...current, ...inputs };
  const create = `bash -s -- machine up ${engine} x cp-1 10.89.40.11 ${triggers[0]} ${quote(bundles)} # container.sh 0`;
  const urn = "urn:pulumi:x::kubeadm-ha::kubeadm-ha:index:LabMachines$command:local:Command::x-machines-cp-1";
  const checkpoint = home.bash("stack_checkpoint x");
  mkdirSync(dirname(checkpoint), { recursive: true });
  const resources = [{ urn, inputs: { create, triggers } }];
  writeFileSync(checkpoint, JSON.stringify({ checkpoint: { latest: { resources } } }));
  const facts = { engine: current.engine, image: current.triggers[0], bundle: { path: `${current.bundles}/0123` } };
  writeFileSync(home.bash("lab_json"), JSON.stringify(facts));
  const pulumi = home.bash("echo $CACHE/pulumi/$PULUMI");
  mkdirSync(pulumi, { recursive: true });
  home.program(relative(join(home.path, "bin"), join(pulumi, "pulumi")), `echo "pulumi $1" >>${home.path}/calls`);
  home.program("docker", "exit 1");
  home.program(
    "podman",
    `case "$*" in
       "container ls --quiet --all"*) echo 0123 ;;
       exec*dissolving) echo "mark $2" >>${home.path}/calls ;;
     esac`,
  );
}

/** The recorded calls of Pulumi, and the calls of podman that mark a machine for teardown. */
function calls(): string[] {
  const file = join(home.path, "calls");
  return existsSync(file) ? readFileSync(file, "utf8").trimEnd().split("\n") : [];
}

/** Runs `lab/pulumi up` on a terminal, types the answer, and returns the output and the exit status. */
function upOnTerminal(answer: string): string {
  const command = quote(`${quote(join(root, "lab/pulumi"))} up --yes`);
  return home.bash(`echo ${quote(answer)} | script -qec ${command} /dev/null && echo "status 0" || echo "status $?"`, {
    STACK: "x",
  });
}

test.each([
  ["version 0.1 created them", { triggers: ["machine:new", "the bundle's checksum"] }],
  ["the machine image changed from machine:old to machine:new", { triggers: ["machine:old"] }],
  ["the container engine changed to podman", { engine: "docker" }],
  [`the bundle directory changed to ${current.bundles}`, { bundles: "/old/bundle" }],
])("without a terminal, up fails and changes nothing if %s", (reason, inputs) => {
  createLab(inputs);
  const { status, stderr } = home.script("pulumi", { STACK: "x" }, "up", "--yes", "--skip-preview");
  expect(stderr).toContain(`recreates the machines of stack x, because ${reason}`);
  expect(stderr).toContain("make up STACK=x RECREATE=yes");
  expect({ status, calls: calls() }).toEqual({ status: 1, calls: [] });
});

test("RECREATE=yes confirms the loss of the cluster", () => {
  createLab({ triggers: ["machine:old"] });
  const { status } = home.script("pulumi", { STACK: "x", RECREATE: "yes" }, "up");
  expect({ status, calls: calls() }).toEqual({ status: 0, calls: ["mark 0123", "pulumi up"] });
});

test("on a terminal, up asks and continues only after 'yes'", () => {
  createLab({ triggers: ["machine:old"] });
  for (const answer of ["", "no"]) expect(upOnTerminal(answer)).toMatch(/type 'yes'.*cancelled.*status 1$/s);
  expect(calls()).toEqual([]);
  expect(upOnTerminal("yes")).toMatch(/status 0$/);
  expect(calls()).toEqual(["mark 0123", "pulumi up"]);
});

test("up does not ask, and marks no machine, if no machine is recreated", () => {
  createLab({});
  const { status, stderr } = home.script("pulumi", { STACK: "x", RECREATE: "yes" }, "up");
  expect({ status, stderr, calls: calls() }).toEqual({ status: 0, stderr: "", calls: ["pulumi up"] });
});

test.each(["preview", "destroy"])("%s does not ask for confirmation", (verb) => {
  createLab({ triggers: ["machine:old"] });
  expect(home.script("pulumi", { STACK: "x" }, verb).status).toBe(0);
  expect(calls()).toEqual([`pulumi ${verb}`]);
});
