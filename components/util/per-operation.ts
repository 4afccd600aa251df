import * as pulumi from "@pulumi/pulumi";
import { memoize } from "./memoize";

/** Returns a function that gives each Pulumi operation its own value. The Automation API runs many in one process. */
export function perOperation<Value>(create: () => Value): () => Value {
  const find = memoize((_operation: object) => create());
  return () => find(pulumi.runtime.getEngine() ?? pulumi.runtime.getMonitor() ?? {});
}
