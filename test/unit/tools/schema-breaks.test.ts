import { expect, test } from "vitest";
import { z } from "zod";
import type { Any } from "../../support/model";
import { readFixture } from "../../support/releases/releases";
import { configurationBreaks, packageBreaks } from "../../support/releases/schema-breaks";

const released = readFixture("0.2", "package-schema");
const cluster = (schema: Any): Any => schema.resources["kubeadm-ha:index:KubeadmCluster"];
const type = (schema: Any, name: string): Any => schema.types[`kubeadm-ha:index:${name}`];

function breaksAfter(edit: (schema: Any) => unknown): string {
  const current = structuredClone(released);
  edit(current);
  return packageBreaks(released, current).join("\n");
}

test.each<[string, (schema: Any) => unknown]>([
  ["Pki args was removed", (schema) => delete schema.resources["kubeadm-ha:index:Pki"]],
  ["args.controlPlanes[].ssh.port was removed", (schema) => delete type(schema, "Ssh").properties.port],
  ["outputs.endpoint was removed", (schema) => delete cluster(schema).properties.endpoint],
  ["outputs.endpoint became optional", (schema) => cluster(schema).required.splice(0)],
  ["args.cni became required", (schema) => cluster(schema).requiredInputs.push("cni")],
  ["args.cni no longer allows flannel", (schema) => type(schema, "Cni").enum.splice(0)],
  ["ssh.port changed its type", (schema) => Object.assign(type(schema, "Ssh").properties.port, { type: "string" })],
  ["port no longer accepts outputs", (schema) => Object.assign(type(schema, "Ssh").properties.port, { plain: true })],
  [
    "ssh.token is new and required",
    (schema) => {
      type(schema, "Ssh").properties.token = { type: "string" };
      type(schema, "Ssh").required.push("token");
    },
  ],
])("reports that %s", (message, edit) => {
  expect(breaksAfter(edit)).toContain(message);
});

test("allows a new optional argument, a new value, and an argument that now accepts outputs", () => {
  const grow = (schema: Any): void => {
    type(schema, "Ssh").properties.token = { type: "string" };
    type(schema, "Cni").enum.push({ name: "Cilium", value: "cilium" });
    delete cluster(schema).inputProperties.podCidr.plain;
  };
  expect(breaksAfter(grow)).toBe("");
});

test("compares the configuration of each machine source separately", () => {
  const schemaOf = (lab: z.ZodRawShape, aws: z.ZodRawShape): Any =>
    z.toJSONSchema(
      z.discriminatedUnion("source", [
        z.strictObject({ source: z.literal("lab"), ...lab }),
        z.strictObject({ source: z.literal("aws"), ...aws }),
      ]),
    );
  const subnet = { subnet: z.string().optional() };
  expect(configurationBreaks(schemaOf(subnet, {}), schemaOf({}, subnet))).toEqual(["config(lab).subnet was removed"]);
});
