import { beforeAll, expect, test } from "vitest";
import { labConfig, labFacts } from "../../../support/fixtures";
import { type Registration, recordGraph } from "../../../support/pulumi/graph";

let graph: Registration[];

beforeAll(async () => {
  labFacts();
  graph = await recordGraph({ config: labConfig, stack: "lab" });
});

const named = (name: string) => {
  const found = graph.filter((r) => r.name === name && !r.type.startsWith("kubeadm-ha:"));
  expect(found, `exactly one resource ${name}`).toHaveLength(1);
  return found[0];
};
const steps = () => graph.filter((r) => r.type === "command:remote:Command" && r.name !== "lab-former");

test("keeps the type, name and parent of every resource, because URNs are public API", () => {
  expect(graph.map((r) => `${r.parent} > ${r.type} ${r.name}`).sort()).toMatchSnapshot();
});

test("every step depends on exactly the resources that it needs", () => {
  const machines = ["lab-machines-cp-1", "lab-machines-cp-2", "lab-machines-cp-3"];
  const joined = ["lab-cp-1", "lab-cp-2", "lab-cp-3"].flatMap((each) => [
    `${each}-join`,
    `${each}-leave`,
    `${each}-scripts`,
  ]);
  const onAny = graph.filter(
    (r) => r.type === "command:local:Command" && !/^lab-machines-|-(settings|list)$/.test(r.name),
  );
  const others = /-key$|^lab-pki-|-(settings|list)$/;
  const order = [...steps(), ...onAny].map((r) => [r.name, r.dependencies.filter((d) => !others.test(d))]);
  const balancer = "lab-machines-lb-1";
  const joinable = ["lab-admission-admit", "lab-init", "lab-network-flannel"];
  expect(Object.fromEntries(order)).toEqual({
    "lab-cp-1-prepare": ["lab-machines-cp-1"],
    "lab-cp-2-prepare": ["lab-machines-cp-2"],
    "lab-cp-3-prepare": ["lab-machines-cp-3"],
    "lab-cp-1-stage": ["lab-cp-1-prepare", "lab-machines-cp-1"],
    "lab-cp-2-stage": ["lab-cp-2-prepare", "lab-machines-cp-2"],
    "lab-cp-3-stage": ["lab-cp-3-prepare", "lab-machines-cp-3"],
    "lab-lb-1-configure": [...machines, balancer],
    "lab-init": ["lab-cp-1-stage", "lab-dissolve", "lab-lb-1-configure", ...machines, balancer],
    // flannel waits for the `-stage` resources, which install the software, because that determines the flannel image.
    "lab-network-flannel": ["lab-cp-1-stage", "lab-cp-2-stage", "lab-cp-3-stage", "lab-init", ...machines, balancer],
    "lab-dns-place": ["lab-init", ...machines],
    "lab-maintenance-node-names": [...machines, "lab-roster-depart", "lab-roster-settle"],
    // step-order.test.ts has the order of these steps in an existing cluster.
    ...Object.fromEntries(
      ["cp-1", "cp-2", "cp-3"].flatMap((node) =>
        ["protect", "renewal"].map((step) => [
          `lab-maintenance-${node}-${step}`,
          [...joined.filter((name) => name.includes(node)), `lab-machines-${node}`],
        ]),
      ),
    ),
    "lab-maintenance-lb-1-protect": ["lab-init", "lab-machines-lb-1"],
    "lab-maintenance-lb-1-baseline": ["lab-init", "lab-machines-lb-1"],
    "lab-network-check-verify": [...joined, "lab-dns-place", ...machines, balancer],
    "lab-workloads": ["lab-dns-place", ...machines, "lab-roster-depart", "lab-roster-settle"],
    "lab-admission-admit": ["lab-init", ...machines],
    // When a machine is replaced, the old machine is removed after the new one is prepared and before it joins.
    "lab-cp-1-leave": ["lab-cp-1-prepare", "lab-machines-cp-1"],
    "lab-cp-2-leave": ["lab-cp-2-prepare", "lab-machines-cp-2"],
    "lab-cp-3-leave": ["lab-cp-3-prepare", "lab-machines-cp-3"],
    "lab-cp-1-join": [...joinable, "lab-cp-1-leave", "lab-cp-1-stage", "lab-machines-cp-1", balancer].sort(),
    "lab-cp-2-join": [...joinable, "lab-cp-2-leave", "lab-cp-2-stage", "lab-machines-cp-2", balancer].sort(),
    "lab-cp-3-join": [...joinable, "lab-cp-3-leave", "lab-cp-3-stage", "lab-machines-cp-3", balancer].sort(),
    "lab-cp-1-scripts": ["lab-cp-1-join", "lab-machines-cp-1"],
    "lab-cp-2-scripts": ["lab-cp-2-join", "lab-machines-cp-2"],
    "lab-cp-3-scripts": ["lab-cp-3-join", "lab-machines-cp-3"],
    "lab-rollout-cp-1": [...joined, "lab-machines-cp-1", balancer],
    "lab-rollout-cp-2": ["lab-machines-cp-2", balancer, "lab-rollout-cp-1"],
    "lab-rollout-cp-3": ["lab-machines-cp-3", balancer, "lab-rollout-cp-2"],
    "lab-rollout-secrets": [...machines, balancer, "lab-rollout-cp-3"],
    // `roster-depart` removes nodes. It waits for the last node update, but not for the re-encryption of Secrets.
    "lab-roster-depart": [...machines, "lab-rollout-cp-3"],
    "lab-roster-settle": ["lab-admission-admit", ...machines, "lab-roster-depart"],
    // Deleting `lab-dissolve` notifies the machines that the whole cluster is being destroyed. Pulumi must create it
    // before the cluster, and delete it before any machine is removed.
    "lab-dissolve": ["lab-cp-1-leave", "lab-cp-2-leave", "lab-cp-3-leave", "lab-lb-1-configure", ...machines],
    "lab-roster-dissolve": [...machines, "lab-roster-depart", "lab-roster-settle"],
  });
});

test("marks each step's connection, stdin and output as secret, but not its command line", () => {
  for (const { name, inputs, secretOutputs } of steps()) {
    expect(inputs.connection, name).toBe("[secret]");
    expect(inputs.stdin, name).toBe("[secret]");
    expect(inputs.create, name).toMatch(
      /^timeout -k 10 \d+ bash -s -- [\w./:, -]* # [a-z/-]+\.sh [0-9a-f]{12}( \w+=[0-9a-f]{12})*$/,
    );
    expect(secretOutputs, name).toEqual(expect.arrayContaining(["stdout", "stderr"]));
  }
  for (const machine of ["cp-1", "cp-2", "cp-3", "lb-1"]) {
    expect(named(`lab-machines-${machine}`).inputs.stdin).toBe("[secret]");
  }
});

test("every connection pins the host key that was generated for its machine", () => {
  for (const { name, clear } of steps()) {
    const machine = /(cp|lb)-\d/.exec(name)?.[0] ?? "cp-1";
    expect((clear.connection as Record<string, unknown>).hostKey, name).toBe(
      `ssh-ed25519 lab-machines-${machine}-host-key`,
    );
  }
});

test("private keys appear only in secret inputs", () => {
  const shown = graph.map((r) => ({ ...r, clear: undefined }));
  expect(JSON.stringify(shown)).not.toMatch(/(OPENSSH )?KEY lab-(?!.*PUBLIC)/);
});

test("reruns init only for a new generation, and a join only for a replaced machine", () => {
  const init = named("lab-init");
  const generation = "localhost/kubeadm-ha-machine:0123";
  expect(init.ignoreChanges).toEqual(["connection", "create", "stdin"]);
  expect(init.inputs.triggers).toEqual([generation]);
  // Changing `generation` creates a new, empty cluster, so these Commands must run again.
  for (const name of ["lab-network-flannel", "lab-admission-admit"])
    expect(named(name).inputs.triggers, name).toContain(generation);
  for (const machine of ["cp-1", "cp-2", "cp-3"])
    expect(named(`lab-${machine}-join`).inputs.triggers).toEqual([`stdout of lab-machines-${machine}`]);
});

test("reruns a step when its configuration changes, but not when the SSH key or the script text changes", () => {
  for (const { name, ignoreChanges } of steps())
    expect(ignoreChanges, name).toEqual(expect.arrayContaining(["connection"]));
  const { ignoreChanges, inputs } = named("lab-rollout-cp-2");
  expect(ignoreChanges).toEqual(["connection", "create", "stdin"]);
  const [args, machine, files, ...more] = inputs.triggers as [string, string, object];
  expect([args, machine]).toEqual(["cp-2 kube-system,kube-flannel", "stdout of lab-machines-cp-2"]);
  // The last two triggers are a hash of the settings and the Kubernetes version. The hash detects an interrupted update
  // that used different settings.
  expect(more).toEqual([expect.stringMatching(/^[0-9a-f]{12}$/), "Kubernetes 1.36.3"]);
  expect(files).toMatchObject({ "kubeadm.yaml": expect.stringMatching(/^[0-9a-f]{12}$/) });
});

test("replaces a lab machine when its image changes, but not when the bundle changes", () => {
  for (const machine of ["cp-1", "cp-2", "cp-3", "lb-1"])
    expect(named(`lab-machines-${machine}`).inputs.triggers, machine).toEqual(["localhost/kubeadm-ha-machine:0123"]);
});

test("sets deleteBeforeReplace only on steps that have a delete command", () => {
  for (const { name, type, inputs, deleteBeforeReplace } of graph)
    if (type === "command:local:Command" && !name.endsWith("-settings"))
      expect(deleteBeforeReplace, name).toBe(inputs.delete !== undefined);
  // Remote Commands have no delete command, so they do not need deleteBeforeReplace. Setting it would also replace the
  // resources that use their outputs.
  for (const { name, inputs, deleteBeforeReplace } of steps())
    expect([name, inputs.delete, deleteBeforeReplace]).toEqual([name, undefined, false]);
});

test("sends each machine only its own configuration, and no keys that it does not need", () => {
  const stdin = String(named("lab-cp-2-join").clear.stdin);
  expect(stdin).toContain("name: cp-2");
  expect(stdin).toContain("advertiseAddress: 10.89.40.12");
  expect(stdin).not.toMatch(/10\.89\.40\.1[13]/);
  expect(stdin).not.toContain("host-key");
  expect(String(named("lab-lb-1-configure").clear.stdin)).not.toMatch(/^KEY /m);
});
