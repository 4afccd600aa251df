/** Type names from earlier releases. They are never removed (docs/releases.md). */

import type { InstallOptions } from "./host/options";
import type { CustomCa, CustomCas } from "./kubeadm/certificate-options";
import type { ProxyOptions } from "./util/proxy";

/** @deprecated Use {@link InstallOptions}. */
export type InstallArgs = InstallOptions;

/** @deprecated Use {@link ProxyOptions}. */
export type ProxyArgs = ProxyOptions;

/** @deprecated Use {@link CustomCa}, whose certificate may also be an output. */
export interface OwnAuthority extends CustomCa {
  /** The PEM-encoded certificate. Programs written for version 0.1 read it as a plain string. */
  certificate: string;
}

/** @deprecated Use {@link CustomCas}. */
export type OwnAuthorities = { [Name in keyof CustomCas]: OwnAuthority };
