// The field types of the kubelet's and kube-proxy's configuration. Every field may be null, which Go reads as unset.

import { z } from "zod";
import { isIp } from "../../util/addresses";
import { seconds } from "../../util/duration";

/** A field that passes `accepts`. The error message is the value, followed by `complaint`. */
export function field(accepts: (value: unknown) => boolean, complaint: string): z.ZodType {
  return z.custom(accepts, { error: ({ input }) => `${shown(input)} ${complaint}`, abort: false }).nullish();
}

export function shown(value: unknown): string {
  return typeof value === "object" ? "the value" : JSON.stringify(value);
}

const wrong = (expected: string): string => `has the wrong type or format; expected: ${expected}`;
const expecting = (expected: string): { error: z.core.$ZodErrorMap } => ({
  error: ({ input }) => `${shown(input)} ${wrong(expected)}`,
});

/** A string field. Go treats an empty string as unset. */
export function textField(accepts: (value: string) => boolean, complaint: string): z.ZodType {
  return field((value) => typeof value === "string" && (value === "" || accepts(value)), complaint);
}

export const text = textField(() => true, wrong("a string, written in quotes"));
export const boolean = field((value) => typeof value === "boolean", wrong("true or false, without quotes"));
export const number = field((value) => typeof value === "number", wrong("a number"));
export const ip = textField(isIp, "is not an IP address");

export function integer(min = -(2 ** 31), max = 2 ** 31 - 1): z.ZodType {
  const accepts = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
  return field(accepts, `must be an integer from ${min} to ${max}`);
}

export function oneOf(...values: string[]): z.ZodType {
  return textField((value) => values.includes(value), `is not a valid value; allowed: ${values.join(", ")}`);
}

export function durationWhere(accepts: (seconds: number) => boolean, expected: string): z.ZodType {
  return field((value) => accepts(seconds(value)), wrong(expected));
}

export const duration = durationWhere((each) => each >= 0, "a duration, such as 30s or 1h30m");

/** https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/ */
export function isQuantity(value: unknown): boolean {
  return typeof value === "string" && /^\+?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/.test(value);
}

export function list(item: z.ZodType, expected = "a list"): z.ZodType {
  return z.array(item, expecting(expected)).nullish();
}

/** A map. If `keys` is set, all other keys are errors. */
export function map(value: z.ZodType, keys?: string[]): z.ZodType {
  const key = z.string().refine((name) => keys?.includes(name) ?? true);
  const error: z.core.$ZodErrorMap = ({ code, input }) =>
    code === "invalid_key" ? `unknown key; allowed keys: ${keys?.join(", ")}` : `${shown(input)} ${wrong("a map")}`;
  return z.record(key, value, { error }).nullish();
}

/** A nested object. kubeadm drops its unknown fields, so callers report them only as warnings. */
export function section(fields: Record<string, z.ZodType>): z.ZodType {
  const names = Object.keys(fields).join(", ");
  const error: z.core.$ZodErrorMap = ({ code, input }) =>
    code === "unrecognized_keys"
      ? `unknown field, which has no effect; allowed fields: ${names}`
      : `${shown(input)} ${wrong(`a map with the fields ${names}`)}`;
  return z.strictObject(fields, { error }).nullish();
}

/** Gives the same type to several fields. Their names are separated by white space. */
export function all(type: z.ZodType, names: string): Record<string, z.ZodType> {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, type]));
}

/** A field that users may not set. */
export function reserved(message: string): z.ZodType {
  return z.never({ error: message }).optional();
}

const output = section({
  splitStream: boolean,
  infoBufferSize: field((value) => isQuantity(`${value}`), wrong("a quantity, such as 64Ki")),
});

/** The fields that the kubelet and kube-proxy have in common. */
export const commonFields = {
  ...all(reserved("is set automatically; remove it"), "apiVersion kind"),
  featureGates: map(boolean),
  oomScoreAdj: integer(-1000, 1000),
  showHiddenMetricsForVersion: textField((value) => /^1\.\d+$/.test(value), wrong("the previous minor version")),
  logging: section({
    format: oneOf("text", "json"),
    flushFrequency: field((value) => Number.isInteger(value) || seconds(value) >= 0, wrong("a duration, such as 5s")),
    verbosity: integer(0),
    vmodule: list(section({ filePattern: text, verbosity: integer(0) })),
    options: section({ text: output, json: output }),
  }),
};
