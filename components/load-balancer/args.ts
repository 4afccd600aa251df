import type * as pulumi from "@pulumi/pulumi";
import type { ApiServerArgs, MachineArgs } from "../machines/machine";
import type { ProxyOptions } from "../util/proxy";
import type { LoadBalancerOptions } from "./options";

/** The arguments of {@link LoadBalancers}. */
export interface LoadBalancersArgs extends LoadBalancerOptions {
  /** The machines that they run on: one, or two that share `virtualAddress`. */
  machines: MachineArgs[];
  /** The control planes behind them, whoever made these. A list that changes is a reload. */
  controlPlanes: ApiServerArgs[];
  /**
   * The cluster CA's certificate in PEM, `/etc/kubernetes/pki/ca.crt` on any control plane, with its issuers up to the
   * root behind it where it is an intermediate. Checks verify the API servers with it.
   */
  caCertificate: pulumi.Input<string>;
  /**
   * The proxies by which the machines reach their distribution's packages.
   * @default none
   */
  proxy?: ProxyOptions;
  /**
   * Whether to wait until a machine's clock is synchronised, and to refuse one that nothing synchronises.
   * @default true
   */
  timeSync?: boolean;
}
