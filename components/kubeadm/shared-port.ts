// The options that let HAProxy and the API server listen on the same port of a control-plane node.

import { apiPort } from "../util/ports";
import type { ResolvedOptions } from "./resolved-options";

/** The API server flag that sets SO_REUSEPORT. */
export const portSharingFlag = "permit-port-sharing";

/** Disables kubeadm's check that the port is free. load-balancer/ports.sh checks which processes use it instead. */
export function withoutPortCheck<Options extends { ignorePreflightErrors?: string[] }>(options: Options): Options {
  return { ...options, ignorePreflightErrors: [...(options.ignorePreflightErrors ?? []), `Port-${apiPort}`] };
}

export function withSharedPort(options: ResolvedOptions): ResolvedOptions {
  const extraArgs = { ...options.apiServer?.extraArgs, [portSharingFlag]: "true" };
  return { ...withoutPortCheck(options), apiServer: { ...options.apiServer, extraArgs } };
}
