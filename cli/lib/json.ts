// biome-ignore lint/suspicious/noExplicitAny: untyped objects from Kubernetes and etcd
export type Json = any;

/** Drops the properties that are undefined, null, empty objects or empty arrays. */
export function withoutEmpty<Values extends object>(values: Values): Values {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
  return Object.fromEntries(Object.entries(values).filter(([, value]) => !isEmpty(value))) as Values;
}
