import ipaddr from "ipaddr.js";
import { z } from "zod";
import type { ControlPlaneOptions } from "../../kubeadm/options";
import { isIp, socketHost } from "../../util/addresses";
import { seconds } from "../../util/duration";
import type { Check } from "../../util/problems";
import { versionStep } from "../../util/versions";
import * as is from "./config-fields";

const modes = ["nftables", "iptables", "ipvs"];
const periods = is.all(is.duration, "syncPeriod minSyncPeriod");
const masquerading = { masqueradeBit: is.integer(0, 31), masqueradeAll: is.boolean };

/** https://kubernetes.io/docs/reference/config-api/kube-proxy-config.v1alpha1/ */
export const kubeProxySchema = z.looseObject({
  ...is.commonFields,
  clusterCIDR: is.reserved("cannot be set here; use podCidr instead"),
  hostnameOverride: is.reserved("would give kube-proxy the same node name on every node; remove it"),
  ...is.all(is.boolean, "enabled bindAddressHardFail enableProfiling windowsRunAsService"),
  mode: is.textField((mode) => modes.includes(mode), `is not a kube-proxy mode; allowed: ${modes.join(", ")}`),
  bindAddress: is.ip,
  ...is.all(
    is.textField(
      (address) => isIp(socketHost(address) ?? address),
      "is not an IP address with an optional port; examples: 0.0.0.0, 0.0.0.0:10249",
    ),
    "healthzBindAddress metricsBindAddress",
  ),
  configSyncPeriod: is.duration,
  portRange: is.text,
  nodePortAddresses: is.list(is.text, "a list of CIDRs"),
  detectLocalMode: is.oneOf("ClusterCIDR", "NodeCIDR", "BridgeInterface", "InterfaceNamePrefix"),
  detectLocal: is.section(is.all(is.text, "bridgeInterface interfaceNamePrefix")),
  clientConnection: is.section({
    ...is.all(is.text, "kubeconfig acceptContentTypes contentType"),
    qps: is.number,
    burst: is.integer(0),
  }),
  conntrack: is.section({
    ...is.all(is.integer(0), "maxPerCore min"),
    ...is.all(is.duration, "tcpEstablishedTimeout tcpCloseWaitTimeout udpTimeout udpStreamTimeout"),
    tcpBeLiberal: is.boolean,
  }),
  iptables: is.section({ ...periods, ...masquerading, localhostNodePorts: is.boolean }),
  nftables: is.section({ ...periods, ...masquerading }),
  ipvs: is.section({
    ...periods,
    ...is.all(is.duration, "tcpTimeout tcpFinTimeout udpTimeout"),
    scheduler: is.text,
    excludeCIDRs: is.list(is.text, "a list of CIDRs"),
    strictARP: is.boolean,
  }),
});

type Fields = NonNullable<ControlPlaneOptions["kubeProxy"]>;

export function kubeProxyMode({ mode = "nftables" }: Fields): string {
  return mode || "iptables";
}

/** Checks the combinations with which kube-proxy exits at startup. `fields` must match `kubeProxySchema`. */
export function kubeProxyRules(fields: Fields, check: Check, kubernetesVersion: string): void {
  const mode = kubeProxyMode(fields);
  const longest = seconds(fields[mode]?.syncPeriod) || 30;
  const shortest = seconds(fields[mode]?.minSyncPeriod) || (mode === "ipvs" ? 0 : 1);
  check(shortest <= longest, `${mode}.minSyncPeriod`, `${shortest}s must not be longer than syncPeriod (${longest}s)`);
  const needs = { BridgeInterface: "bridgeInterface", InterfaceNamePrefix: "interfaceNamePrefix" };
  for (const [detection, name] of Object.entries(needs))
    check(
      fields.detectLocalMode !== detection || Boolean(fields.detectLocal?.[name]),
      "detectLocalMode",
      `"${detection}" requires detectLocal.${name}`,
    );
  const checkCidrs = (path: string, list: string[], keywords: string[]): void => {
    for (const [i, each] of list.entries())
      check(
        ipaddr.isValidCIDR(`${each}`) || keywords.includes(each),
        `${path}[${i}]`,
        `"${each}" is not a CIDR; examples: ${["192.0.2.0/24", ...keywords].join(", ")}`,
      );
  };
  if (mode === "ipvs") checkCidrs("ipvs.excludeCIDRs", fields.ipvs?.excludeCIDRs ?? [], []);
  const addresses: string[] = fields.nodePortAddresses ?? [];
  const before137 = addresses.length === 1 ? ["primary"] : [];
  const keywords = versionStep("1.37.0", kubernetesVersion) === "back" ? before137 : ["primary", "localhost", "all"];
  checkCidrs("nodePortAddresses", addresses, keywords);
}
