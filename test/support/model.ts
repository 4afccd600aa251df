import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { root } from "./place";

/** A stack configuration. */
export interface StackConfig {
  machines: Any;
  cluster: Record<string, unknown>;
  authorities?: object;
  sshPrivateKey?: string;
  sshPrivateKeyPassphrase?: string;
}

/** Untyped JSON from Kubernetes or etcd. */
// biome-ignore lint/suspicious/noExplicitAny: the tests themselves check the shape
export type Any = any;

/**
 * Reads a stack configuration from stacks/. Moves its IPv4 addresses to the /24 `network`, and its IPv6 addresses to a
 * /64 derived from `network`.
 */
export function configOf(stack: string, network: string): StackConfig {
  const text = readFileSync(join(root, "stacks", `Pulumi.${stack}.yaml`), "utf8");
  const { config } = parse(
    text
      .replaceAll(/\b10\.89\.\d+(?=\.\d+)/g, network)
      .replaceAll(/\bfd00:10:89:\d+(?=::)/g, `fd00:${network.replaceAll(".", ":")}`),
  );
  const others = Object.entries(config).filter(([key]) => !key.startsWith("kubeadm-ha:"));
  return {
    ...Object.fromEntries(others),
    machines: config["kubeadm-ha:machines"],
    cluster: config["kubeadm-ha:cluster"],
  };
}
