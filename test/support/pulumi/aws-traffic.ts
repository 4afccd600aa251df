import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Entry } from "./aws";

/** A row of the table of allowed traffic: source, destination, ports and rule name. */
export type Row = string;

/**
 * A security group rule. `from` and `to` are each a group, a CIDR, or the public address of a NAT gateway or the
 * bastion.
 */
interface Rule {
  from: string;
  to: string;
  protocol: string;
  first: number;
  last: number;
  name: string;
}

/** The combined effect of all security group rules that a Pulumi program registered. */
export interface Talk {
  /** The connections that both the source's egress rules and the destination's ingress rules allow. */
  rows: Row[];
  /** Rules without a matching rule at the other end, so that no traffic can use them. */
  dead: string[];
}

const everywhere = "0.0.0.0/0";
const yours = "your addresses";
const nats = "NAT gateways";
const bastionAddress = "bastion address";

/** Matches ingress rules with egress rules to find the allowed connections. */
export function talk(entries: Entry[]): Talk {
  const rules = (direction: string) =>
    entries.filter(({ type }) => type.endsWith(`:SecurityGroup${direction}Rule`)).map(ruleOf);
  const [ingress, egress] = [rules("Ingress"), rules("Egress")];
  // An internet-facing load balancer is reached at its public addresses, which belong to no security group.
  const facing = entries.some(({ type, inputs }) => type.endsWith(":LoadBalancer") && inputs.internal === false);
  const atPublic = (group: string) => facing && group === "network-load-balancer";

  const pairs = ingress.map((rule) => ({ rule, ends: egress.filter((out) => fits(out, rule, atPublic(rule.to))) }));
  const used = new Set(pairs.flatMap(({ ends }) => ends));
  const open = ({ rule, ends }: (typeof pairs)[number]) => rule.from === yours || ends.length > 0;
  return {
    rows: [...new Set(pairs.filter(open).map(({ rule }) => row(rule)))].sort(),
    dead: [
      ...pairs.filter((pair) => !open(pair)).map(({ rule }) => `in: ${row(rule)}`),
      ...egress.filter((out) => out.to !== everywhere && !used.has(out)).map((out) => `out: ${row(out)}`),
    ],
  };
}

/**
 * Whether the egress rule `out` matches the ingress rule `rule`. For a public destination, both rules must use
 * addresses instead of groups.
 */
function fits(out: Rule, rule: Rule, atPublic: boolean): boolean {
  // Traffic from machines has a NAT gateway's address as its source. The bastion has its own public address.
  const address = out.from === "bastion" ? bastionAddress : nats;
  const from = rule.from === (atPublic ? address : out.from);
  const to = out.to === everywhere || (out.to === rule.to && !atPublic);
  const ports =
    out.protocol === "-1" || (out.protocol === rule.protocol && out.first <= rule.first && out.last >= rule.last);
  return from && to && ports;
}

function ruleOf({ type, inputs }: Entry): Rule {
  const { securityGroupId, referencedSecurityGroupId, cidrIpv4, ipProtocol, fromPort, toPort, tags } = inputs;
  const own = group(String(securityGroupId));
  const other =
    referencedSecurityGroupId === undefined ? named(String(cidrIpv4)) : group(String(referencedSecurityGroupId));
  const [from, to] = type.endsWith("IngressRule") ? [other, own] : [own, other];
  return {
    from,
    to,
    protocol: String(ipProtocol),
    first: Number(fromPort),
    last: Number(toPort),
    name: (tags as { Name: string }).Name,
  };
}

function row({ from, to, protocol, first, last, name }: Rule): Row {
  const ports = first === last ? first : `${first}-${last}`;
  return `${from === bastionAddress ? "bastion" : from} | ${to} | ${protocol.toUpperCase()} ${ports} | ${name}`;
}

const group = (reference: string) => /-security-([a-z-]+)\|id\}\}$/.exec(reference)?.[1] ?? reference;
/**
 * Maps a CIDR to its name in the table in docs/reference/aws-security-groups.md. The example stacks configure only one
 * CIDR. Any other CIDR is a public address that the stack creates, or 0.0.0.0/0.
 */
const named = (cidr: string) => {
  if (cidr.startsWith("203.0.113.")) return yours;
  if (cidr.includes("-nat-")) return nats;
  return cidr.includes("-bastion-address|") ? bastionAddress : cidr;
};

/** The rows of docs/reference/aws-security-groups.md whose first column is one of `kinds`. */
export function documented(...kinds: string[]): Row[] {
  const text = readFileSync(join(__dirname, "../../../docs/reference/aws-security-groups.md"), "utf8");
  const [, table] = /<!-- talk -->\n\n\|.*\n\|[-| ]+\n([\s\S]*?)\n\n/.exec(text) ?? [];
  const rows = (table ?? "").split("\n").map((line) =>
    line
      .split("|")
      .map((cell) => cell.trim())
      .slice(1, -1),
  );
  return rows
    .filter(([kind]) => kinds.includes(kind))
    .map(([, ...cells]) => cells.join(" | "))
    .sort();
}
