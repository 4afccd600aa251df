import ipaddr from "ipaddr.js";
import { apiPort } from "./ports";

/** A parsed CIDR: the network address and the prefix length. */
export type Cidr = [ipaddr.IPv4 | ipaddr.IPv6, number];

export type Family = "IPv4" | "IPv6";

/**
 * Parses a CIDR such as `10.244.0.0/16`. Returns undefined if it is invalid or has host bits set. An IPv4-mapped IPv6
 * CIDR is also rejected, because Kubernetes would treat it as IPv4.
 */
export function parseCidr(text: string): Cidr | undefined {
  if (!ipaddr.isValidCIDR(text)) return undefined;
  const cidr = ipaddr.parseCIDR(text);
  if (cidr[0] instanceof ipaddr.IPv6 && (cidr[0].isIPv4MappedAddress() || cidr[0].zoneId)) return undefined;
  const network =
    cidr[0].kind() === "ipv4" ? ipaddr.IPv4.networkAddressFromCIDR(text) : ipaddr.IPv6.networkAddressFromCIDR(text);
  return network.toString() === cidr[0].toString() ? cidr : undefined;
}

export function rangeFamily([network]: Cidr): Family {
  return network.kind() === "ipv4" ? "IPv4" : "IPv6";
}

/** The IP family of an address, or undefined for a DNS name. */
export function familyOf(host: string): Family | undefined {
  return isIpv4(host) ? "IPv4" : isIp(host) ? "IPv6" : undefined;
}

/** The cluster DNS address. As in kubeadm, it is the tenth address of the first Service CIDR. */
export function dnsAddress(serviceCidr: string): string | undefined {
  const [network] = parseCidr(serviceCidr.split(",")[0]) ?? [];
  const bytes = network?.toByteArray() ?? [];
  return network && ipaddr.fromByteArray([...bytes.slice(0, -1), bytes[bytes.length - 1] + 10]).toString();
}

/** Whether two CIDRs have an address in common. */
export function overlap(a: Cidr, b: Cidr): boolean {
  if (a[0].kind() !== b[0].kind()) return false;
  return a[0].match(b[0], Math.min(a[1], b[1]));
}

/** Whether a CIDR contains an IP address. Returns false for a DNS name. */
export function contains(cidr: Cidr, address: string): boolean {
  if (!ipaddr.isValid(address)) return false;
  const parsed = ipaddr.parse(address);
  return parsed.kind() === cidr[0].kind() && parsed.match(cidr);
}

/** Whether a string is an IP address or a DNS name. */
export function isHost(text: string): boolean {
  return isIp(text) || (isDnsName(text) && !/^[\d.]+$/.test(text));
}

export function isIp(text: string): boolean {
  // An IPv6 address with a zone (`%eth0`) is meaningful only on one machine.
  return isIpv4(text) || (ipaddr.IPv6.isValid(text) && !text.includes("%"));
}

/**
 * Whether other machines could use this host to reach a machine. This excludes localhost and unspecified, loopback,
 * multicast, link-local and broadcast addresses.
 */
export function isReachable(host: string): boolean {
  if (!isIp(host)) return !/(^|\.)localhost\.?$/i.test(host);
  const range = ipaddr.process(host).range();
  return !["unspecified", "loopback", "multicast", "linkLocal", "broadcast"].includes(range);
}

/**
 * Whether SSH can connect to a host. Unlike `isReachable`, this allows link-local addresses, and also loopback
 * addresses, where a tunnel may be listening.
 */
export function isDialable(host: string): boolean {
  return !isIp(host) || !["unspecified", "multicast", "broadcast"].includes(ipaddr.process(host).range());
}

/** Returns an error message if an IP address is not in canonical form. DNS names are not checked. */
export function addressProblem(host: string): string | undefined {
  if (!isIp(host)) return undefined;
  const plain = plainHost(host);
  if (plain === host) return undefined;
  return familyOf(plain) === familyOf(host)
    ? `is not in the canonical form that Kubernetes uses, and addresses are compared as strings; write ${plain}`
    : `is an IPv4 address written as IPv6; write ${plain}`;
}

/** Whether two strings are the same host after normalization. */
export function isSameHost(a: string, b: string): boolean {
  return plainHost(a) === plainHost(b);
}

/**
 * The canonical form of a host: an IP address as Kubernetes writes it, or a lowercase DNS name without a trailing dot.
 * Many consumers compare addresses as strings, so addresses must always be written in this form.
 */
export function plainHost(text: string): string {
  return isIp(text) ? ipaddr.process(text).toString() : text.toLowerCase().replace(/\.$/, "");
}

function isIpv4(text: string): boolean {
  return ipaddr.IPv4.isValidFourPartDecimal(text);
}

/** Whether a string is a lowercase DNS name of at most 253 characters. */
export function isDnsName(text: string): boolean {
  return text.length <= 253 && text.split(".").every(isDnsLabel);
}

/** Whether a string is one DNS label as Kubernetes requires it: 1 to 63 lowercase letters, digits and inner hyphens. */
export function isDnsLabel(text: string): boolean {
  return /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(text);
}

/**
 * Whether a string is an HTTP(S) URL without whitespace, quotes or backslashes, which are special in shell scripts and
 * configuration files.
 */
export function isHttpAddress(text: string): boolean {
  return /^https?:\/\/[^\s'"\\]+$/.test(text) && URL.canParse(text);
}

/** Formats `host:port`, with brackets around an IPv6 address. */
export function socketAddress(address: string, port: number): string {
  return `${address.includes(":") ? `[${address}]` : address}:${port}`;
}

/** The host part of `api.example.com:6443` or `[2001:db8::1]:6443`. Undefined if the string is not `host:port`. */
export function socketHost(text: string): string | undefined {
  const [, host, port] =
    /^(?:\[([^\]]*:[^\]]*)\]|([^:[\]]+)):([1-9]\d*)$/.exec(text)?.filter((x) => x !== undefined) ?? [];
  return isHost(host ?? "") && Number(port) > 0 && Number(port) < 65536 ? host : undefined;
}

/** Whether a string is a valid `host:port`. */
export function isSocketAddress(text: string): boolean {
  return socketHost(text) !== undefined;
}

/**
 * Converts an endpoint that comes from another resource to lowercase, and adds the default port. For example, the DNS
 * name of an AWS load balancer has uppercase letters and no port. kubeadm would otherwise add the port itself, and
 * record an endpoint that differs from the configured endpoint.
 */
export function normalizeEndpoint(endpoint: string): string {
  const text = endpoint.toLowerCase();
  if (isHost(text)) return socketAddress(text, apiPort);
  return isSocketAddress(text) ? text : endpoint;
}
