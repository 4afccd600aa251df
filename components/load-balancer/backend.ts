/** One API server behind the load balancer. */
export interface Backend {
  /** The name of the control-plane node. */
  name: string;
  /** The address at which the load balancer reaches the API server. */
  address: string;
}
