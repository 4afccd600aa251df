/** Returns the Debian packages of a load balancer. */
export function listBalancerPackages(kind: string | undefined, hasVirtualAddress: boolean): string[] {
  const proxy = kind === "nginx" ? ["nginx", "libnginx-mod-stream"] : ["haproxy", "socat"];
  return hasVirtualAddress ? [...new Set([...proxy, "socat", "keepalived"])] : proxy;
}
