import type * as pulumi from "@pulumi/pulumi";
import type { ApiServerArgs, MachineArgs } from "../machine-spec/machine";
import type { ProxyOptions } from "../util/proxy";
import type { SharedBalancerOptions } from "./options";

/** The arguments of {@link LoadBalancers}. */
export interface LoadBalancersArgs extends SharedBalancerOptions {
  /** The machines that run the load balancers: one machine, or two that share `virtualAddress`. */
  machines: MachineArgs[];
  /**
   * The control-plane nodes to which connections are forwarded. They may have been created with any tool. Changing the
   * list reloads the load balancers, which keeps open connections.
   */
  controlPlanes: ApiServerArgs[];
  /**
   * The cluster CA's certificate in PEM format, which is `/etc/kubernetes/pki/ca.crt` on any control-plane node. If it
   * is an intermediate CA, append its issuers up to the root. Health checks use it to verify the API servers.
   */
  caCertificate: pulumi.Input<string>;
  /**
   * The HTTP proxies through which the machines reach their distribution's package repositories.
   * @default No proxy is used
   */
  proxy?: ProxyOptions;
  /**
   * Whether to wait until each machine's clock is synchronized, and to reject a machine that has no time
   * synchronization service.
   * @default true
   */
  timeSync?: boolean;
}
