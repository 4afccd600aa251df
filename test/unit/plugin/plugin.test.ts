import * as pulumi from "@pulumi/pulumi";
import { beforeEach, expect, test } from "vitest";
import { plainValues } from "../../../components/machines/plain-values";
import { type Property, resolveArgument, type Types, withoutNulls } from "../../../plugin/arguments";

const machine = { $ref: "#/types/kubeadm-ha:index:Machine" };
const types: Types = {
  "kubeadm-ha:index:Machine": { properties: { name: { type: "string", plain: true }, address: { type: "string" } } },
  "kubeadm-ha:index:Pool": { properties: { machines: { type: "array", items: machine } } },
};
const list = { type: "array", items: machine };

beforeEach(async () => {
  await pulumi.runtime.setMocks(
    { newResource: ({ name, inputs }) => ({ id: name, state: inputs }), call: () => ({}) },
    "project",
    "stack",
  );
});

/** An output as an engine hands it over: of a resource or of none, known or not. */
function output<T>(value: T | undefined, from: pulumi.Resource[] = []): pulumi.Output<T> {
  const Output = pulumi.Output as unknown as new (...parts: unknown[]) => pulumi.Output<T>;
  const known = Promise.resolve(value !== undefined);
  return new Output(new Set(from), Promise.resolve(value), known, Promise.resolve(false), Promise.resolve([]));
}

const unknown = () => output<never>(undefined);

test("a list of another resource is waited for, and what is made by it depends on that", async () => {
  const maker = new pulumi.ComponentResource("test:index:Maker", "maker");
  const machines = output([{ name: "cp-1", address: "192.0.2.1" }], [maker]);
  const { value, resources } = await resolveArgument("controlPlanes", machines, list, types);
  expect(value).toEqual([{ name: "cp-1", address: "192.0.2.1" }]);
  expect(resources).toEqual([maker]);
});

test("an address may wait, wherever it is; a name and the number of machines may not", async () => {
  const address = unknown();
  const { value } = await resolveArgument("controlPlanes", [{ name: "cp-1", address }], list, types);
  expect((value as { address: unknown }[])[0].address).toBe(address);
  const pools = { type: "array", items: { $ref: "#/types/kubeadm-ha:index:Pool" } };
  const refused = async (argument: unknown, property: Property) =>
    (await resolveArgument("lists", argument, property, types)).problems.map(
      ({ path, message }) => `${path}: ${message}`,
    );
  expect(await refused([{ name: unknown(), address }, { name: unknown() }], list)).toEqual([
    expect.stringContaining("lists[0].name: is not known"),
    expect.stringContaining("lists[1].name: is not known"),
  ]);
  expect(await refused(unknown(), list)).toEqual([expect.stringContaining("lists: is not known")]);
  expect(await refused([{ machines: unknown() }], pools)).toEqual([
    expect.stringContaining("lists[0].machines: is not known"),
  ]);
});

test("a list of endpoints may wait as a whole", async () => {
  const endpoints = unknown();
  const property = { type: "array", items: { type: "string", plain: true } };
  expect((await resolveArgument("etcdEndpoints", endpoints, property, types)).value).toBe(endpoints);
  const inside = (await resolveArgument("etcdEndpoints", [pulumi.output("a"), unknown()], property, types)).value;
  expect(pulumi.Output.isInstance(inside)).toBe(true);
  const { problems } = await resolveArgument("anonymousPaths", unknown(), { ...property, plain: true }, types);
  expect(problems).toHaveLength(1);
});

test("a secret stays one where it may be an output", async () => {
  const address = pulumi.secret("192.0.2.1");
  const { value } = await resolveArgument("controlPlanes", [{ name: "cp-1", address }], list, types);
  expect(await pulumi.isSecret((value as { address: pulumi.Output<string> }[])[0].address)).toBe(true);
  const endpoint = await resolveArgument("controlPlaneEndpoint", pulumi.secret("a:6443"), { type: "string" }, types);
  expect(await pulumi.isSecret(endpoint.value as pulumi.Output<string>)).toBe(true);
});

test("of a list that is a secret as a whole, addresses stay secrets, and names are known", async () => {
  const machines = pulumi.secret([{ name: "cp-1", address: "192.0.2.1" }]);
  const { value } = await resolveArgument("controlPlanes", machines, list, types);
  const [{ name, address }] = value as { name: string; address: pulumi.Output<string> }[];
  expect(name).toBe("cp-1");
  expect(await pulumi.isSecret(address)).toBe(true);
  const { value: plain } = await resolveArgument(
    "controlPlanes",
    output([{ name: "cp-1", address: "192.0.2.1" }]),
    list,
    types,
  );
  expect(plain).toEqual([{ name: "cp-1", address: "192.0.2.1" }]);
});

test("a secret that would be in plain is refused by its path", async () => {
  const environment = { type: "object", additionalProperties: { type: "string", plain: true } };
  const { problems } = await resolveArgument("extraEnvs", { TOKEN: pulumi.secret("word") }, environment, types);
  expect(problems).toEqual([
    { path: "extraEnvs.TOKEN", message: expect.stringContaining("is a secret, and would be in plain") },
  ]);
});

test("what another language says is nothing is not set, also where only the output says so", async () => {
  const later = output("a");
  expect(withoutNulls({ a: null, b: { c: null, later }, list: [null] })).toEqual({ b: { later }, list: [null] });
  const ssh = { properties: { user: { type: "string" }, port: { type: "integer", plain: true } } };
  const given = { user: output(null), port: null };
  const { value } = await resolveArgument("ssh", given, { $ref: "#/types/ssh" }, { ssh });
  expect(value).toEqual({});
});

test("what is known of outputs is judged, and secrets that a message would repeat are not", async () => {
  const wrong = { name: "cp-1", address: output("nowhere!"), ssh: { user: pulumi.secret("a b") } };
  const withLogin = {
    ...types,
    "kubeadm-ha:index:Ssh": { properties: { user: { type: "string" } } },
    "kubeadm-ha:index:Machine": {
      properties: { ...types["kubeadm-ha:index:Machine"].properties, ssh: { $ref: "#/types/kubeadm-ha:index:Ssh" } },
    },
  };
  const { value } = await resolveArgument("controlPlanes", [wrong], list, withLogin);
  expect(pulumi.Output.isInstance((value as { address: unknown }[])[0].address)).toBe(true);
  expect(plainValues(value)).toEqual([{ name: "cp-1", address: "nowhere!", ssh: { user: undefined } }]);
});
