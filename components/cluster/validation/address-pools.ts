// MetalLB does not know which addresses are in use. It would answer ARP requests for the API's or a machine's address.

import ipaddr from "ipaddr.js";
import { manifestProblem, objectsIn } from "../../addons/manifest";
import { contains, isIp } from "../../util/addresses";
import type { Problem } from "../../util/problems";
import type { Paths } from "./plan";

export interface UsedAddress {
  /** A machine's name, or a description of the API's address. */
  owner: string;
  address: string;
}

interface AddressPool {
  apiVersion?: string;
  kind?: string;
  metadata?: { name: string };
  spec?: { addresses?: unknown };
}

/**
 * `manifests` has the text of each add-on, if it is known. These are only warnings, because some clusters assign a
 * node's address to a Service on purpose. They quote no address, because a manifest may be secret.
 */
export function addressPoolWarnings(manifests: (string | undefined)[], used: UsedAddress[], paths: Paths): Problem[] {
  return manifests.flatMap((text, i) =>
    listPools(text).flatMap(({ metadata, spec }) =>
      [spec?.addresses].flat().flatMap((range, j) => {
        const owners = [
          ...new Set(used.filter(({ address }) => isInRange(address, `${range}`)).map(({ owner }) => owner)),
        ];
        const named = owners.length > 5 ? [...owners.slice(0, 4), `${owners.length - 4} more machines`] : owners;
        const message =
          `spec.addresses[${j}] of the IPAddressPool ${metadata?.name} overlaps with ${named.join(", ")}. MetalLB ` +
          "can give such an address to a Service, and its owner then becomes unreachable; choose unused addresses";
        return owners.length === 0 ? [] : [{ path: `${paths.options}addons[${i}]`, message }];
      }),
    ),
  );
}

function listPools(text = ""): AddressPool[] {
  if (!text.includes("IPAddressPool") || manifestProblem(text) !== undefined) return [];
  const objects: AddressPool[] = objectsIn(text);
  return objects.filter(({ apiVersion, kind }) => kind === "IPAddressPool" && apiVersion?.startsWith("metallb.io/"));
}

/** `range` is a CIDR, which may have host bits, or `FIRST-LAST`. */
function isInRange(address: string, range: string): boolean {
  if (!isIp(address)) return false;
  if (ipaddr.isValidCIDR(range)) return contains(ipaddr.parseCIDR(range), address);
  const ends = range.split("-").map((end) => end.trim());
  if (ends.length !== 2 || !ends.every(isIp)) return false;
  const [first, last, own] = [...ends, address].map((each) => Buffer.from(ipaddr.parse(each).toByteArray()));
  return own.length === first.length && own.compare(first) >= 0 && own.compare(last) <= 0;
}
