import type * as pulumi from "@pulumi/pulumi";
import type { EtcdOptions } from "./etcd-options";
import type { ComponentOptions, ControlPlaneOptions, Patch } from "./options";
import type { SecurityOptions } from "./security-options";

/** The security options with their Pulumi inputs resolved. */
export type ResolvedSecurity = Omit<SecurityOptions, "oidc"> & {
  oidc?: pulumi.Unwrap<NonNullable<SecurityOptions["oidc"]>>;
};

export type ResolvedComponent = pulumi.Unwrap<ComponentOptions>;

export type ResolvedEtcd = pulumi.Unwrap<EtcdOptions>;

export type ResolvedPatch = pulumi.Unwrap<Patch>;

/** The options that can contain Pulumi inputs, with those inputs resolved to plain values. */
export interface ResolvedInputs {
  extraSans?: string[];
  security?: ResolvedSecurity;
  apiServer?: ResolvedComponent;
  controllerManager?: ResolvedComponent;
  scheduler?: ResolvedComponent;
  etcd?: ResolvedEtcd;
  patches?: ResolvedPatch[];
}

/** The options whose flags, environment variables or patch contents can be secrets. */
export type SecretOption = "apiServer" | "controllerManager" | "scheduler" | "etcd" | "patches";

/** All control-plane options, with their Pulumi inputs resolved to plain values. */
export type ResolvedOptions = Omit<ControlPlaneOptions, keyof ResolvedInputs> & ResolvedInputs;
