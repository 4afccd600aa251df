import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type Edit, Library, libraryMachine, withSecrets } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests which changes the components refuse in a user's own program, with the real Pulumi. The machines are test
// doubles.

const machines = new YesMachines();
const key = newSshKey();
const all = {};
let library: Library;

beforeAll(async () => {
  for (const [i, name] of ["lb-1", "lb-2", "m-1", "m-2", "m-3", "m-4", "m-5"].entries())
    all[name] = libraryMachine(await machines.start(name, 100 + i), key.private);
});
beforeEach(() => machines.forget());
afterAll(() => machines.stop());

/** Returns one machine per host number. The machines are named m-1, m-2 and so on, whichever hosts they use. */
const on = (...hosts: number[]) => hosts.map((host, i) => ({ ...all[`m-${host}`], name: `m-${i + 1}` }));

/**
 * Returns the error from `pulumi preview` for this edit. Also asserts that `pulumi up` without a preview fails before
 * it opens any SSH connection.
 */
async function refusal(edit: Edit): Promise<string> {
  const failure = (run: Promise<string>) => run.then(() => expect.fail("the edit was accepted")).catch(String);
  const preview = await failure(library.preview(edit));
  const [problem] = /^ +\S+: .*$/m.exec(preview.slice(preview.indexOf("error:") + 6)) ?? [preview];
  expect(await failure(library.up(edit))).toContain(problem.trim());
  expect(machines.logins.size).toBe(0);
  return preview;
}

describe("KubeadmCluster", () => {
  const token = "token-that-nobody-may-read";
  const secrets = {
    apiServer: { extraEnvs: { TOKEN: { secret: token } }, extraArgs: { "audit-log-maxage": "30" } },
    scheduler: { extraEnvs: { secret: { TOKEN: token } } },
    etcd: { extraArgs: { "log-level": { secret: "warn" } } },
    patches: [{ target: "kube-apiserver", patch: { secret: `metadata: {annotations: {token: ${token}}}` } }],
  };
  const cluster = (changes = {}): Edit => ({
    args: {
      kubernetesVersion: "1.35.5",
      controlPlanes: on(1, 2, 3),
      loadBalancers: [all["lb-1"]],
      ...secrets,
      ...changes,
    },
  });
  beforeAll(async () => {
    library = await Library.begin();
    for (const path of ["controllerManager.extraEnvs.TOKEN", "extraSans[0]"])
      await library.project.does("config", "set", "--secret", "--path", `options.${path}`, `${token}-in-config`);
    await library.up(cluster());
  });
  afterAll(() => library?.end());

  test("encrypts secret arguments and configuration in the state, and previews no changes afterwards", async () => {
    const state = await library.project.does("stack", "export");
    expect(state).toContain('"audit-log-maxage": "30"');
    expect(state).not.toContain(token);
    await library.preview(cluster(), "--expect-no-changes");
  });

  test("refuses a registry inside the Service CIDR only for a new cluster", async () => {
    const edit = cluster({ imageRepository: "10.100.0.5:5000/kubernetes" });
    expect(await library.preview(edit)).toMatch(/warning: serviceCidr: .* imageRepository/);
    const empty = await Library.begin();
    await expect(empty.preview(edit).finally(() => empty.end())).rejects.toThrow(/imageRepository.*different CIDR/);
  });

  test("refuses to replace two of three control-plane nodes, unless giveUp names them", async () => {
    const giveUp = [2, 3].map((i) => `m-${i} ${all[`m-${i}`].address}`);
    const message = await refusal(cluster({ controlPlanes: on(1, 4, 5) }));
    expect(message).toMatch(/controlPlanes: .*keeps 1 of the 3 /);
    expect(message).toContain(`giveUp: "${giveUp[0]}", "${giveUp[1]}"`);
    const accepted = await library.preview(cluster({ controlPlanes: on(1, 4, 5), giveUp }));
    expect(accepted).toMatch(/giveUp overrides .*keeps 1 of the 3 /);
  });

  test("counts a machine as replaced if the preview does not know its instance ID", async () => {
    const [first, ...others] = on(1, 2, 3);
    const created = others.map((machine) => ({ ...machine, instanceId: { created: `new-${machine.name}` } }));
    await expect(library.preview(cluster({ controlPlanes: [first, ...created] }))).rejects.toThrow("1 of the 3");
  });

  test("masks secret addresses in the error message", async () => {
    const refused = library.preview(cluster({ controlPlanes: on(1, 4, 5).map(withSecrets) }));
    await expect(refused).rejects.toThrow('giveUp: "m-2 [secret]", "m-3 [secret]"');
  });

  test("refuses a skipped minor version", async () => {
    const refused = library.preview(cluster({ kubernetesVersion: "1.37.2" }));
    await expect(refused).rejects.toThrow('kubernetesVersion: "1.37.2" skips a minor version');
  });

  test("refuses a different endpoint", async () => {
    const message = await refusal(cluster({ loadBalancers: [all["lb-2"]] }));
    expect(message).toMatch(new RegExp(`loadBalancers: .*endpoint.* from ${all["lb-1"].privateAddress}:6443`));
  });

  test("refuses an invalid secret option without showing it", async () => {
    const message = await refusal(cluster({ apiServer: { extraArgs: { "authorization-mode": { secret: token } } } }));
    expect(message).toMatch(/apiServer\.extraArgs\.authorization-mode: "\[secret\]" .*Node and RBAC/);
    expect(message).not.toContain(token);
  });

  test("is protected from a targeted destroy of one machine, and from its removal from the program", async () => {
    const worker = { workerPools: [{ name: "general", machines: [all["m-4"]] }] };
    await library.up(cluster(worker));
    machines.forget();
    for (const machine of ["m-1", "m-4", "lb-1"])
      await expect(library.destroy(`--target=**::prod-${machine}-leave`, "--target-dependents")).rejects.toThrow(
        "protect",
      );
    await expect(library.up({})).rejects.toThrow("protect");
    expect(machines.scripts).toEqual([]);
    await library.up(cluster());
  });

  test("fails on an unreadable state record, and writes a new record after the suggested command is run", async () => {
    const state = JSON.parse(await library.project.does("stack", "export"));
    const record = state.deployment.resources.find(({ urn }) => urn.endsWith("::prod-record"));
    record.outputs = { record: { generation: "1", controlPlanes: "m-1", etcd: [] } };
    library.project.write("state.json", JSON.stringify(state));
    await library.project.does("stack", "import", "--file=state.json");
    const message = await library.preview(cluster()).catch(String);
    expect(message).toContain("found: unexpected content in record.controlPlanes");
    expect(message).toContain(`pulumi state delete '${record.urn}' --force`);
    await library.project.does("state", "delete", "--yes", "--force", record.urn);
    await library.up(cluster());
    await expect(library.preview(cluster({ controlPlanes: on(1, 4, 5) }))).rejects.toThrow("1 of the 3");
  });

  test("joins new cloud machines if an update without a preview has already replaced the old machines", async () => {
    const cloud = on(1, 2, 3).map((machine) => ({
      ...machine,
      disposable: true,
      instanceId: { created: `new-${machine.name}` },
    }));
    await expect(library.preview(cluster({ controlPlanes: cloud }))).rejects.toThrow("0 of the 3");
    await library.up(cluster({ controlPlanes: cloud }));
    expect(machines.scripts.filter((script) => script === "control-plane/join.sh")).toHaveLength(3);
  });
});

test("ExternalEtcd refuses to replace two of three members", async () => {
  const etcd = (list): Edit => ({ type: "ExternalEtcd", args: { machines: list } });
  library = await Library.begin();
  try {
    await library.up(etcd(on(1, 2, 3)));
    machines.forget();
    expect(await refusal(etcd(on(1, 4, 5)))).toMatch(/machines: .*keeps 1 of the 3 .*etcd members/);
  } finally {
    library.end();
  }
});
