import * as pulumi from "@pulumi/pulumi";
import { beforeEach, expect, test } from "vitest";
import { plainValues } from "../../../components/machine-spec/plain-values";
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

/** Creates an Output as Pulumi passes it to the plugin, with dependencies. An undefined value makes it unknown. */
function output<T>(value: T | undefined, from: pulumi.Resource[] = []): pulumi.Output<T> {
  const Output = pulumi.Output as unknown as new (...parts: unknown[]) => pulumi.Output<T>;
  const known = Promise.resolve(value !== undefined);
  return new Output(new Set(from), Promise.resolve(value), known, Promise.resolve(false), Promise.resolve([]));
}

const unknown = () => output<never>(undefined);

test("resolves a list that is an output of another resource, and returns that resource as a dependency", async () => {
  const source = new pulumi.ComponentResource("test:index:Source", "source");
  const machines = output([{ name: "cp-1", address: "192.0.2.1" }], [source]);
  const { value, resources } = await resolveArgument("controlPlanes", machines, list, types);
  expect(value).toEqual([{ name: "cp-1", address: "192.0.2.1" }]);
  expect(resources).toEqual([source]);
});

test("accepts an unknown address, but rejects an unknown name or an unknown list of machines", async () => {
  const address = unknown();
  const { value } = await resolveArgument("controlPlanes", [{ name: "cp-1", address }], list, types);
  expect((value as { address: unknown }[])[0].address).toBe(address);
  const pools = { type: "array", items: { $ref: "#/types/kubeadm-ha:index:Pool" } };
  const refused = async (argument: unknown, property: Property) =>
    (await resolveArgument("lists", argument, property, types)).problems.map(
      ({ path, message }) => `${path}: ${message}`,
    );
  expect(await refused([{ name: unknown(), address }, { name: unknown() }], list)).toEqual([
    expect.stringContaining("lists[0].name: is unknown"),
    expect.stringContaining("lists[1].name: is unknown"),
  ]);
  expect(await refused(unknown(), list)).toEqual([expect.stringContaining("lists: is unknown")]);
  expect(await refused([{ machines: unknown() }], pools)).toEqual([
    expect.stringContaining("lists[0].machines: is unknown"),
  ]);
});

test("accepts an unknown list of strings as one output, unless the property is plain", async () => {
  const endpoints = unknown();
  const property = { type: "array", items: { type: "string", plain: true } };
  expect((await resolveArgument("etcdEndpoints", endpoints, property, types)).value).toBe(endpoints);
  const inside = (await resolveArgument("etcdEndpoints", [pulumi.output("a"), unknown()], property, types)).value;
  expect(pulumi.Output.isInstance(inside)).toBe(true);
  const { problems } = await resolveArgument("anonymousPaths", unknown(), { ...property, plain: true }, types);
  expect(problems).toHaveLength(1);
});

test("keeps a value secret if its property accepts outputs", async () => {
  const address = pulumi.secret("192.0.2.1");
  const { value } = await resolveArgument("controlPlanes", [{ name: "cp-1", address }], list, types);
  expect(await pulumi.isSecret((value as { address: pulumi.Output<string> }[])[0].address)).toBe(true);
  const endpoint = await resolveArgument("controlPlaneEndpoint", pulumi.secret("a:6443"), { type: "string" }, types);
  expect(await pulumi.isSecret(endpoint.value as pulumi.Output<string>)).toBe(true);
});

test("keeps the addresses of a secret list secret, and resolves its names to plain values", async () => {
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

test("rejects a secret in a plain property, and reports its path", async () => {
  const environment = { type: "object", additionalProperties: { type: "string", plain: true } };
  const { problems } = await resolveArgument("extraEnvs", { TOKEN: pulumi.secret("word") }, environment, types);
  expect(problems).toEqual([
    { path: "extraEnvs.TOKEN", message: expect.stringMatching(/^is a secret, .* plain text/) },
  ]);
});

test("treats null from another language as unset, also if an output resolves to null", async () => {
  const later = output("a");
  expect(withoutNulls({ a: null, b: { c: null, later }, list: [null] })).toEqual({ b: { later }, list: [null] });
  const ssh = { properties: { user: { type: "string" }, port: { type: "integer", plain: true } } };
  const given = { user: output(null), port: null };
  const { value } = await resolveArgument("ssh", given, { $ref: "#/types/ssh" }, { ssh });
  expect(value).toEqual({});
});

test("passes known outputs to validation, except for secrets that a message would quote", async () => {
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
