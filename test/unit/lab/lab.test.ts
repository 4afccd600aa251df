import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { LabHome } from "../../support/lab-home";

const DAY = 86_400;
let home: LabHome;
let cache: string;

beforeEach(() => {
  home = new LabHome();
  cache = home.cache;
});

function setAge(path: string, days: number): void {
  const time = Date.now() / 1000 - days * DAY;
  utimesSync(path, time, time);
}

test("removes bundles that no clone has used for a week, but keeps the newest two", () => {
  const ages = { newest: 2, second: 3, named: 4, forgotten: 6, old: 30 };
  for (const [name, days] of Object.entries(ages)) {
    mkdirSync(join(cache, "bundle", name), { recursive: true });
    setAge(join(cache, "bundle", name), days);
  }
  symlinkSync("named", join(cache, "bundle", "key-of-named"));
  symlinkSync("old", join(cache, "bundle", "key-of-old"));
  for (const [name, days] of Object.entries({ named: 1, forgotten: 8 })) {
    const json = join(cache, `lab-${name}.json`);
    writeFileSync(json, JSON.stringify({ bundle: { path: join(cache, "bundle", name) } }));
    setAge(json, days);
  }
  home.bash("bundles_prune");
  expect(readdirSync(join(cache, "bundle")).sort()).toEqual(["key-of-named", "named", "newest", "second"]);
  expect(readdirSync(cache).sort()).toEqual(["bundle", "lab-named.json", "tmp"]);
});

test("keeps every bundle that is less than a day old", () => {
  for (const name of ["a", "b", "c", "d"]) mkdirSync(join(cache, "bundle", name), { recursive: true });
  home.bash("bundles_prune");
  expect(readdirSync(join(cache, "bundle"))).toEqual(["a", "b", "c", "d"]);
});

/**
 * Returns the container engine that the lab setup selects. `usable` lists the working engines, and `before` is the
 * engine that the previous setup used.
 */
function engine(usable: string, before = "", env: Record<string, string> = {}): string {
  mkdirSync(cache, { recursive: true });
  if (before) writeFileSync(join(cache, "engine"), `${before}\n`);
  return home.bash(
    `engine_usable() { [[ " ${usable} " == *" $1 "* ]]; }; engine_configure() { :; }; has_sys_resource() { :; }
     engine_find; echo "$ENGINE"`,
    env,
  );
}

test.each([
  ["podman if both are usable", "podman docker", "", {}, "podman"],
  ["docker if only docker is usable", "docker", "", {}, "docker"],
  ["the previous engine, because it has the machines", "podman docker", "docker", {}, "docker"],
  ["a different engine if the previous engine is unusable", "podman", "docker", {}, "podman"],
  ["the engine in ENGINE", "podman docker", "podman", { ENGINE: "docker" }, "docker"],
])("the setup selects %s", (_, usable, before, env, expected) => {
  expect(engine(usable, before, env)).toBe(expected);
});

test("the setup fails instead of falling back if the engine in ENGINE is unusable", () => {
  expect(() => engine("podman", "", { ENGINE: "docker" })).toThrow(/ENGINE is docker.*'docker info' fails/);
});

describe("lab/down", () => {
  const connected = (urn: string) => ({ type: "command:remote:Command", propertyDependencies: { connection: [urn] } });
  const labMachines = { type: "kubeadm-ha:machines:LabMachines" };
  const labStep = connected(
    "urn:pulumi:x::kubeadm-ha::kubeadm-ha:machines:LabMachines$command:local:Command::x-machines-cp-1",
  );

  /** Runs lab/down on the stack `x` with these resources. `destroyed` is whether `pulumi destroy` succeeds. */
  function down(resources: object[], destroyed: boolean) {
    const checkpoint = home.bash("stack_checkpoint x");
    mkdirSync(dirname(checkpoint), { recursive: true });
    mkdirSync(join(home.state, "project"));
    writeFileSync(checkpoint, JSON.stringify({ version: 3, checkpoint: { stack: "x", latest: { resources } } }));
    const history = join(home.state, ".pulumi/history/kubeadm-ha/x");
    mkdirSync(history, { recursive: true });
    const lock = join(home.state, ".pulumi/locks/organization/kubeadm-ha/x/crashed-run.json");
    mkdirSync(dirname(lock), { recursive: true });
    writeFileSync(lock, "");
    // Simulate a cache that another clone of this repository created with different tool versions.
    writeFileSync(join(cache, "lab-0123456789ab.json"), "{}");
    mkdirSync(join(cache, "pulumi/3.200.0"), { recursive: true });
    home.program("podman", "exit 1");
    home.program("docker", "exit 1");
    home.program(
      "../kubeadm-ha/pulumi/3.200.0/pulumi",
      `echo "$*" >>${home.path}/called\ncase "$1 $2" in "stack rm") rm ${checkpoint} ;; destroy*) ${destroyed} ;; esac`,
    );
    const { status, stderr } = home.script("down", { STACK: "x" });
    const called = readFileSync(join(home.path, "called"), "utf8");
    expect(called).toMatch(/^destroy /);
    return {
      status,
      stderr,
      forgotten: called.includes("stack rm"),
      kept: existsSync(checkpoint) && existsSync(history),
    };
  }

  test.each([
    ["static machines", [connected("urn:pulumi:x::kubeadm-ha::tls:index/privateKey:PrivateKey::x")]],
    ["static machines and lab machines", [labMachines, labStep, { type: "command:remote:Command" }]],
    ["cloud instances", [labMachines, labStep, { type: "aws:ec2/instance:Instance" }]],
    ["only CA keys, from machines of unknown origin", [{ type: "tls:index/privateKey:PrivateKey" }]],
  ])("keeps the state if the destroy fails and the stack has %s", (_, resources) => {
    const { status, stderr, forgotten, kept } = down(resources, false);
    expect(stderr).toMatch(/^lab: error: stack x could not be destroyed.*state is kept/m);
    expect({ status, forgotten, kept }).toEqual({ status: 1, forgotten: false, kept: true });
  });

  test.each([
    ["lab machines were destroyed", [labMachines, labStep], true],
    ["the destroy of lab machines fails", [labMachines, labStep], false],
    ["static machines were destroyed", [connected("urn:pulumi:x")], true],
    ["the destroy of an empty stack fails", [], false],
  ])("deletes the state if %s", (_, resources, destroyed) => {
    const { status, stderr, forgotten, kept } = down(resources, destroyed);
    expect({ status, forgotten, kept }, stderr).toEqual({ status: 0, forgotten: true, kept: false });
  });
});

describe("lab/replace", () => {
  const of = (types: string, name: string) => ({
    type: types.split("$").pop(),
    urn: `urn:pulumi:x::kubeadm-ha::${types}::${name}`,
  });
  const inLab = "kubeadm-ha:index:LabMachines$command:local:Command";

  /** Returns the error of lab/replace for this machine name. The stack x has two machines and a network. */
  function refusal(machine: string, stack = "x"): string {
    const checkpoint = home.bash("stack_checkpoint x");
    mkdirSync(dirname(checkpoint), { recursive: true });
    const resources = [
      of(inLab, "x-machines-network"),
      of(inLab, "x-machines-cp-1"),
      of(inLab, "x-machines-cp-1.example.com"),
      of("kubeadm-ha:index:LabMachines$tls:index/privateKey:PrivateKey", "x-machines-cp-1-host-key"),
      of("kubeadm-ha:index:ControlPlane$command:local:Command", "x-cp-1-leave"),
    ];
    writeFileSync(checkpoint, JSON.stringify({ version: 3, checkpoint: { stack: "x", latest: { resources } } }));
    const { status, stderr } = home.script("replace", { STACK: stack, MACHINE: machine });
    expect(status, stderr).toBe(1);
    return stderr;
  }

  test.each(["cp-2", "network", "cp-1-host-key", "1", "cp.1"])(
    "rejects %s, which is not a lab machine, and lists the machines",
    (machine) => {
      const error = refusal(machine);
      expect(error).toContain(`no lab machine named ${machine};`);
      expect(error).toContain(": cp-1 cp-1.example.com.");
    },
  );

  test("requires a machine name and an existing stack", () => {
    expect(refusal("")).toContain("MACHINE is not set");
    expect(refusal("cp-1", "y")).toMatch(/no stack y.*make up STACK=y/);
  });

  test("accepts an existing machine", () => {
    // The script gets as far as lab/pulumi, which fails because this test has not set up the lab.
    expect(refusal("cp-1")).toMatch(/not set up.*make lab/);
  });
});

test("up starts only the stopped machines of this stack and state directory", () => {
  const checkpoint = home.bash("stack_checkpoint x");
  mkdirSync(dirname(checkpoint), { recursive: true });
  writeFileSync(checkpoint, "{}");
  writeFileSync(home.bash("lab_json"), "{}");
  const pulumi = home.bash("echo $CACHE/pulumi/$PULUMI");
  mkdirSync(pulumi, { recursive: true });
  const note = (program: string) => `echo "${program} $1 $2" >>${home.path}/called`;
  home.program(relative(join(home.path, "bin"), join(pulumi, "pulumi")), note("pulumi"));
  home.program("docker", "exit 1");
  home.program(
    "podman",
    `case "$*" in
       "container ls"*label=kubeadm-ha.owner=x@file://${home.state}\\ *)
         printf '%s\\n' 'x-cp-1 Exited (137) 3 minutes ago' 'x-cp-2 Up 3 minutes' 'x-cp-3 Created' ;;
       "container start"*) echo "podman $*" >>${home.path}/called ;;
     esac`,
  );
  const { status, stderr } = home.script("pulumi", { STACK: "x" }, "up");
  expect(status, stderr).toBe(0);
  expect(stderr).toMatch(/^lab: starting .* x-cp-1\n$/);
  const called = readFileSync(join(home.path, "called"), "utf8").split("\n");
  expect(called).toEqual(["podman container start x-cp-1", expect.stringMatching(/^pulumi up/), ""]);
});
