// The servers outside the cluster that the options name. The nodes cannot reach them inside the pod or Service CIDR.

import { clusterRanges, parseRanges } from "../../kubeadm/ranges";
import { contains } from "../../util/addresses";
import type { Problem } from "../../util/problems";
import { pathText } from "../../util/schema-errors";
import { type Keys, valueAt } from "../../util/tree";
import type { KubeadmClusterArgs } from "../args";
import type { Paths } from "./plan";

type Options = Pick<KubeadmClusterArgs, "podCidr" | "serviceCidr">;

/** The options that contain a host. `*` stands for each entry of a list or a map. */
const patterns = [
  ...["source", "repository", "keyUrl", "containerdRepository", "containerdKeyUrl"].map((key) => `install.${key}`),
  ...["install.proxy.http", "install.proxy.https", "install.registryMirrors.*", "install.registries.*.host"],
  ...["imageRepository", "etcdEndpoints.*", "security.oidc.issuerUrl", "backup.copyTo.url", "backup.copyTo.endpoint"],
];

/** Options that are Outputs are skipped. */
export function listSiteHosts(options: Options): { path: string; host: string }[] {
  return patterns
    .flatMap((pattern) => expand(options, pattern.split(".")))
    .flatMap((keys) => {
      const value = valueAt(options, keys);
      if (typeof value !== "string" || /^(\/|s3:|file:)/.test(value)) return [];
      const url = value.includes("://") ? value : `https://${value}`;
      return URL.canParse(url) ? { path: pathText(keys), host: new URL(url).hostname.replace(/^\[|\]$/g, "") } : [];
    });
}

function expand(options: Options, keys: Keys): Keys[] {
  const i = keys.indexOf("*");
  if (i < 0) return [keys];
  const parent = valueAt(options, keys.slice(0, i)) ?? {};
  const entries = Array.isArray(parent) ? [...parent.keys()] : Object.keys(parent);
  return entries.map((entry) => [...keys.slice(0, i), entry, ...keys.slice(i + 1)]);
}

/** The messages omit the address, because it may be part of a secret. */
export function siteHostProblems(options: Options, paths: Paths): Problem[] {
  return Object.entries(clusterRanges(options)).flatMap(([name, ranges]) =>
    listSiteHosts(options).flatMap(({ path, host }) =>
      parseRanges(ranges)
        .filter(({ cidr }) => contains(cidr, host))
        .map(({ text }) => ({
          path: `${paths.options}${name}`,
          message: `"${text}" contains the address in ${paths.options}${path}, so the nodes reach it only if it runs in the cluster`,
        })),
    ),
  );
}
