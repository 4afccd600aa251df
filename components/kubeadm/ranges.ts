import { type Cidr, type Family, parseCidr, rangeFamily } from "../util/addresses";
import type { ControlPlaneOptions } from "./options";

/** The pod and Service CIDRs, with defaults applied. */
export function clusterRanges({
  podCidr = "10.244.0.0/16",
  serviceCidr = "10.96.0.0/12",
}: Pick<ControlPlaneOptions, "podCidr" | "serviceCidr">) {
  return { podCidr, serviceCidr };
}

/** Parses a comma-separated list of CIDRs and keeps the original text of each. Invalid entries are skipped. */
export function parseRanges(text: string): { text: string; cidr: Cidr }[] {
  return text.split(",").flatMap((each) => {
    const cidr = parseCidr(each);
    return cidr === undefined ? [] : [{ text: each, cidr }];
  });
}

/** The IP families of a comma-separated list of CIDRs. The primary family is first. */
export function familiesOf(text: string): Family[] {
  return parseRanges(text).map(({ cidr }) => rangeFamily(cidr));
}

/** Example CIDRs for the given IP families, for use in error messages. */
export function exampleRanges(families: Family[]): { podCidr: string; serviceCidr: string } {
  const of = (ranges: Record<Family, string>) => families.map((family) => ranges[family]).join(",");
  return {
    podCidr: of({ IPv4: "10.244.0.0/16", IPv6: "fd00:10:244::/56" }),
    serviceCidr: of({ IPv4: "10.96.0.0/12", IPv6: "fd00:10:96::/112" }),
  };
}
